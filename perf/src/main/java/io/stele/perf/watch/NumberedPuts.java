package io.stele.perf.watch;

import io.stele.perf.load.Completion;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The puts of a watch run, and which of them were acknowledged. A value tells a watcher which put it belongs to.
 *
 * <pre>
 *   | sent, ns (8) | number of the put (8) | number of the key (8) | random bytes |
 * </pre>
 */
final class NumberedPuts {
    static final int SENT_OFFSET = 0;
    static final int PUT_OFFSET = 8;
    static final int KEY_OFFSET = 16;

    private final LoadClient client;
    private final String prefix;
    private final long keys;
    private final int valueLength;
    private final BitSet acknowledged = new BitSet();
    private final AtomicLong nextPut = new AtomicLong();
    private long failedCount;

    NumberedPuts(LoadClient client, String prefix, long keys, int valueLength) {
        this.client = client;
        this.prefix = prefix;
        this.keys = keys;
        this.valueLength = valueLength;
    }

    byte[] key(long number) {
        return String.format(Locale.ROOT, "%s%010d", prefix, number).getBytes(StandardCharsets.US_ASCII);
    }

    /** A put that fails is counted, and the load goes on. */
    Supervisor.Load load(LongConsumer latencies) {
        long bytes = Permit.storedBytes(key(0).length, valueLength);
        return new Supervisor.Load(bytes, "a put failed", (ticket, dueNs) -> {
            long number = nextPut.getAndIncrement();
            long key = ((number * 0x9E3779B97F4A7C15L) >>> 1) % keys;
            byte[] value = new byte[valueLength];
            ThreadLocalRandom.current().nextBytes(value);
            ByteBuffer.wrap(value).putLong(System.nanoTime()).putLong(number).putLong(key);
            return Completion.future(done -> client.put(key(key), value, 0, value.length, done))
                    .handle((written, thrown) -> {
                        long ns = System.nanoTime() - dueNs;
                        latencies.accept(thrown == null ? Histograms.clamped(ns) : Histograms.failed(ns));
                        onEnded(number, thrown == null);
                        return null;
                    });
        });
    }

    private synchronized void onEnded(long number, boolean isAcknowledged) {
        acknowledged.set((int) number, isAcknowledged);
        failedCount += isAcknowledged ? 0 : 1;
    }

    synchronized long failedCount() {
        return failedCount;
    }

    synchronized BitSet acknowledged() {
        return (BitSet) acknowledged.clone();
    }
}
