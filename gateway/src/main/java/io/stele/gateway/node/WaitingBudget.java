package io.stele.gateway.node;

import io.stele.transport.client.MemoryBudget;

/** Limits the memory of requests that wait for the node's queue, over all threads. */
final class WaitingBudget {
    private final MemoryBudget.Account account;
    private final long bytesMax;

    WaitingBudget(MemoryBudget.Account account, long bytesMax) {
        this.account = account;
        this.bytesMax = bytesMax;
    }

    /** Charges a waiting request. Returns false if it does not fit. */
    boolean hold(int length) {
        if (account.add(length) > bytesMax || account.isOverdrawn()) {
            release(length);
            return false;
        }
        return true;
    }

    /** Releases the charge of a request that no longer waits. */
    void release(int length) {
        long left = account.add(-length);
        assert left >= 0;
    }
}
