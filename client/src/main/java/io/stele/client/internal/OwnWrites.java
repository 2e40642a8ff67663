package io.stele.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The revisions that a local copy of a prefix must reach to show its own client's writes, as {@code PrefixCache} does.
 * A write is recorded before its caller learns that it has succeeded. The revisions may be higher than necessary: a
 * transaction counts for the keys of both branches. Reading them takes no lock.
 */
public interface OwnWrites {
    /** Returns the revision of the latest write to the prefix, or 0. */
    long revision();

    /** Returns at least the revision of the latest write to this key, which is a {@code Bytes}. */
    long revision(Object key);

    /** Whether the calling thread may wait for a revision. The client's network threads may not. */
    boolean mayWait();

    /**
     * Blocks until the copy has caught up or failed, for at most this long. Unlike a plain wait, it lets the client's
     * later callbacks overtake a calling one. An interrupt stays set.
     */
    void await(CompletableFuture<?> caughtUp, Duration timeout);

    /** Stops recording writes. */
    void close();
}
