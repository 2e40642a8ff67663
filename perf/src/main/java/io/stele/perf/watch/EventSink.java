package io.stele.perf.watch;

/** One watcher's end of a {@link WatchLink}. */
interface EventSink {
    /** The key watched; -1 for all. */
    long key();

    long startRevision();

    /** An event. The key number, put number and send time come from the value. */
    void onEvent(long revision, long key, long put, long sentNs, long nowNs);

    /** The watch ended unexpectedly. */
    void onEnd(String why);
}
