package io.stele.perf.load;

/** Receives an operation's outcome exactly once, on any thread, possibly before the starting call returns. */
public interface Completion {
    /**
     * The operation succeeded.
     *
     * @param keyCount keys in the response, or 1 for a write.
     * @param bytes value bytes sent or received.
     */
    void onSuccess(long keyCount, long bytes);

    /** The operation failed, or its outcome is unknown; the reason is short, and the same for the same cause. */
    void onFailure(String reason);

    /** What the session keeps with this completion from one operation to the next; null at first. */
    default Object attachment() {
        return null;
    }

    /** Only a completion that is used again needs to keep it. */
    default void attach(Object attachment) {}
}
