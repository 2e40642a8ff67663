package io.stele.perf.watch;

import io.stele.perf.load.Completion;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Sends puts in an open or a closed loop, and records which were acknowledged. */
final class PutLoad {
    static final int IN_FLIGHT_MAX = 1024;

    private static final int BULK_IN_FLIGHT = 256;

    private final Putter putter;
    private final Supervisor supervisor;
    private final String prefix;
    private final long keys;
    private final int valueLength;
    private final Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
    private final BitSet acknowledged = new BitSet();
    private volatile Histogram latency = Pacing.latencies();
    private long nextPut;
    private long failed;

    PutLoad(Putter putter, String prefix, long keys, int valueLength, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.prefix = prefix;
        this.putter = putter;
        this.keys = keys;
        this.valueLength = Math.max(valueLength, Payload.LENGTH_MIN);
    }

    /** A closed loop, whose latencies are not recorded. */
    void bulk(long count) throws InterruptedException {
        Pacing.acquire(permits, IN_FLIGHT_MAX - BULK_IN_FLIGHT);
        for (long i = 0; i < count; i++) {
            put(System.nanoTime(), false);
        }
        permits.release(IN_FLIGHT_MAX - BULK_IN_FLIGHT);
        drain();
    }

    /** An open loop. Latency counts from when a put was due. */
    void paced(long rate, long durationNs) throws InterruptedException {
        long beginNs = System.nanoTime();
        long count = (long) (rate * (durationNs / 1e9));
        for (long i = 0; i < count; i++) {
            long dueNs = beginNs + i * TimeUnit.SECONDS.toNanos(1) / rate;
            Pacing.waitUntil(dueNs);
            put(dueNs, true);
        }
        drain();
    }

    private void put(long dueNs, boolean isTimed) throws InterruptedException {
        Pacing.acquire(permits, 1);
        long number = nextPut++;
        long key = ((number * 0x9E3779B97F4A7C15L) >>> 1) % keys;
        byte[] value = Payload.of(valueLength, System.nanoTime(), number, key);
        byte[] name = WatchLink.key(prefix, key);
        Runnable onEnded = supervisor.admit(Permit.storedBytes(name.length, value.length));
        putter.put(name, value, new Ended(number, dueNs, isTimed, onEnded));
    }

    private void drain() throws InterruptedException {
        Pacing.acquire(permits, IN_FLIGHT_MAX);
        permits.release(IN_FLIGHT_MAX);
    }

    synchronized long failedCount() {
        return failed;
    }

    synchronized BitSet acknowledged() {
        return (BitSet) acknowledged.clone();
    }

    /** Returns the latencies so far and resets them. */
    Histogram takeLatency() {
        Histogram taken = latency;
        latency = Pacing.latencies();
        return taken;
    }

    private final class Ended implements Completion {
        private final long number;
        private final long dueNs;
        private final boolean isTimed;
        private final Runnable onEnded;

        Ended(long number, long dueNs, boolean isTimed, Runnable onEnded) {
            this.number = number;
            this.dueNs = dueNs;
            this.isTimed = isTimed;
            this.onEnded = onEnded;
        }

        @Override
        public void onSuccess(long keyCount, long bytes) {
            synchronized (PutLoad.this) {
                acknowledged.set((int) number);
            }
            end(Histograms.clamped(System.nanoTime() - dueNs));
        }

        @Override
        public void onFailure(String reason) {
            synchronized (PutLoad.this) {
                failed++;
            }
            end(Histograms.failed(System.nanoTime() - dueNs));
        }

        private void end(long latencyNs) {
            if (isTimed) {
                latency.recordValue(latencyNs);
            }
            onEnded.run();
            permits.release();
        }
    }
}
