package io.stele.client;

/**
 * Receives the events of a watch on the client's watch thread, one call at a time.
 *
 * <p>A slow listener delays the client's other watches, but not its requests, keep-alives or locks. Events are not
 * buffered meanwhile: the server reads them from history later. Use {@link Watch#pause} to hold back one watch only.
 *
 * <p>A listener must not wait for work of its own thread. For example, {@code created().join()} on a new watch throws
 * {@link IllegalStateException} there.
 */
public interface WatchListener {

    /** Receives each event once and in order, also across reconnections. */
    void onEvents(WatchEvents events);

    /** Called once, when the watch is created. Without a start revision, events begin after this revision. */
    default void onCreated(long revision) {}

    /** All events up to the header's revision have been delivered. */
    default void onProgress(Header upTo) {}

    /** The watch has no member, or its member has no leader. Events are delayed until {@link #onReconnected}. */
    default void onDisconnected() {}

    /** A member has taken the watch over. Missed events follow. */
    default void onReconnected() {}

    /** Precedes {@link #onEnd} if the watch was refused. The exception's status tells refusals apart. */
    default void onRefused(SteleException refusal) {}

    /**
     * The last call, whatever has ended the watch: {@link Watch#close}, a compaction, a restore, a refusal, an
     * exception of this listener, or the closing of the client. To go on, read the keys again and start a new watch.
     */
    void onEnd(WatchEnd end);
}
