package io.stele.node.watch;

/** The open watches of one client, and how many it may have. */
public final class WatchQuota {
    int count;
    long countMax = Long.MAX_VALUE;

    public int count() {
        return count;
    }

    /** Watches that are open already stay open. */
    public void limit(long value) {
        countMax = value;
    }
}
