package io.stele.perf.watch;

import io.stele.perf.load.Completion;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Phase;
import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Sends puts in an open or a closed loop, and records which were acknowledged. */
final class PutLoad {
    private static final int IN_FLIGHT_MAX = 1024;
    private static final int BULK_IN_FLIGHT = 256;
    private static final long LATENCY_MAX_NS = 3_600_000_000_000L;

    private final Putter putter;
    private final String prefix;
    private final long keys;
    private final int valueLength;
    private final Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
    private final BitSet acknowledged = new BitSet();
    private volatile Histogram latency = Pacing.latencies();
    private long nextPut;
    private long failed;

    PutLoad(Putter putter, String prefix, long keys, int valueLength) {
        this.prefix = prefix;
        this.putter = putter;
        this.keys = keys;
        this.valueLength = Math.max(valueLength, Payload.LENGTH_MIN);
    }

    /** A closed loop. */
    void bulk(long count) throws InterruptedException {
        Pacing.acquire(permits, IN_FLIGHT_MAX - BULK_IN_FLIGHT);
        for (long i = 0; i < count; i++) {
            put(System.nanoTime());
        }
        permits.release(IN_FLIGHT_MAX - BULK_IN_FLIGHT);
        drain();
        latency = Pacing.latencies();
    }

    /** An open loop. Latency counts from when a put was due. */
    void paced(long rate, long durationNs) throws InterruptedException {
        long beginNs = System.nanoTime();
        long count = (long) (rate * (durationNs / 1e9));
        for (long i = 0; i < count; i++) {
            long dueNs = beginNs + i * TimeUnit.SECONDS.toNanos(1) / rate;
            Pacing.waitUntil(dueNs);
            put(dueNs);
        }
        drain();
    }

    private void put(long dueNs) throws InterruptedException {
        Pacing.acquire(permits, 1);
        long number = nextPut++;
        long key = ((number * 0x9E3779B97F4A7C15L) >>> 1) % keys;
        byte[] value = Payload.of(valueLength, System.nanoTime(), number, key);
        putter.put(WatchLink.key(prefix, key), value, new Ended(number, dueNs));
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

        Ended(long number, long dueNs) {
            this.number = number;
            this.dueNs = dueNs;
        }

        @Override
        public void onSuccess(long keyCount, long bytes) {
            latency.recordValue(Math.min(System.nanoTime() - dueNs, LATENCY_MAX_NS));
            synchronized (PutLoad.this) {
                acknowledged.set((int) number);
            }
            permits.release();
        }

        @Override
        public void onFailure(String reason) {
            latency.recordValue(Histograms.clamped(Math.max(Phase.TIMEOUT_NS, System.nanoTime() - dueNs)));
            synchronized (PutLoad.this) {
                failed++;
            }
            permits.release();
        }
    }
}
