package io.stele.perf.watch;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** One connection with watches on it. */
interface WatchLink extends AutoCloseable {

    /** Watches the sink's key, or all keys. */
    void watch(EventSink sink);

    /** Waits until all watches are created. */
    void awaitCreated();

    /** Stops or resumes reading. */
    void stall(boolean stalled);

    @Override
    void close();

    static byte[] key(String prefix, long number) {
        return String.format(Locale.ROOT, "%s%010d", prefix, number).getBytes(StandardCharsets.US_ASCII);
    }
}
