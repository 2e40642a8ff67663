package io.stele.gateway.node;

/** Limits the memory of requests that wait for the node's queue, over one thread's connections. Not thread-safe. */
final class WaitingBudget {
    private final int bytesMax;
    private int bytes;

    WaitingBudget(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Charges a waiting request. Returns false if it does not fit. */
    boolean hold(int length) {
        if (length > bytesMax - bytes) {
            return false;
        }
        bytes += length;
        return true;
    }

    /** Releases the charge of a request that no longer waits. */
    void release(int length) {
        bytes -= length;
        assert bytes >= 0;
    }
}
