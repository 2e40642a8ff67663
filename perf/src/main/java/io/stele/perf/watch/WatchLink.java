package io.stele.perf.watch;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** One connection with watches on it. */
interface WatchLink extends AutoCloseable {
    /** The prefix of all keys that a run writes. */
    String PREFIX = "watch/";

    /** Watches the sink's key, or all keys. */
    void watch(EventSink sink);

    /** Waits until all watches are created. */
    void awaitCreated();

    /** Stops or resumes reading. */
    void stall(boolean stalled);

    @Override
    void close();

    static byte[] key(long number) {
        return String.format(Locale.ROOT, "%s%010d", PREFIX, number).getBytes(StandardCharsets.US_ASCII);
    }
}
