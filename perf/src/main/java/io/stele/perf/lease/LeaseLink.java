package io.stele.perf.lease;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** One connection for leases. Leases and their keys have the same numbers. */
interface LeaseLink extends AutoCloseable {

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
}
