package io.stele.machine;

/** Keeps the history from one revision on, whatever is compacted meanwhile. Several holders may share an instance. */
public final class HistoryHold {
    final long revision;
    int holderCount;

    HistoryHold(long revision) {
        this.revision = revision;
    }

    /** Each holder calls it once. */
    public void release() {
        assert holderCount > 0;
        holderCount--;
    }
}
