package io.stele.perf.lease;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** One connection for leases. Leases and their keys have the same numbers. */
interface LeaseLink extends AutoCloseable {
    String PREFIX = "lease/";

    /** The first lease ID, chosen to avoid those of other clients. */
    long FIRST_ID = 0x5e1e_0000_0000L;

    /** Returns the granted TTL in seconds. */
    CompletableFuture<Long> grant(int number, long ttl);

    /** Puts the lease's key. */
    CompletableFuture<Void> attach(int number);

    /** Returns the new TTL in seconds, or 0 for a missing lease. */
    CompletableFuture<Long> keepAlive(int number);

    /** The term of a leader that is current during the call. */
    CompletableFuture<Long> term();

    /** Watches for deleted keys, and returns when the watch is created. */
    void watchDeletions(IntConsumer numbers);

    @Override
    void close();

    static byte[] key(int number) {
        return String.format(Locale.ROOT, "%s%010d", PREFIX, number).getBytes(StandardCharsets.US_ASCII);
    }

    static int number(String key) {
        return Integer.parseInt(key.substring(PREFIX.length()));
    }
}
