package io.stele.node.request;

/**
 * Makes watchers lag before writers do.
 *
 * <p>A duty cycle applies entries for about a millisecond, but sending one event to a thousand watchers can take much
 * longer, above all before the code is compiled. If every cycle did both, writes would get a small part of the node's
 * time and queue up for seconds. So after a delivery, the watchers wait until the node has no other work, or until that
 * work has had three times as long. The events wait in the event log, and leave in larger and cheaper batches.
 */
final class WatchPace {
    private static final int OTHERS_SHARE = 3;

    /** The time of the watchers' current turn so far. */
    private long spentNs;

    private boolean awaitsFlush;
    private long nextTurnNs;

    WatchPace(long nowNs) {
        nextTurnNs = nowNs;
    }

    /**
     * Whether the watchers get a turn in this duty cycle.
     *
     * @param isNodeBusy whether the cycle has found other work; another cycle then follows at once
     */
    boolean beginTurn(boolean isNodeBusy, long nowNs) {
        spentNs = 0;
        return !isNodeBusy || nowNs - nextTurnNs >= 0;
    }

    /** Events have been encoded and queued. */
    void onDelivered(long beganNs, long endedNs) {
        spentNs += endedNs - beganNs;
        awaitsFlush = true;
    }

    /** Whether the next flush has events to write, and so counts as the watchers' time. */
    boolean awaitsFlush() {
        return awaitsFlush;
    }

    void onFlushed(long beganNs, long endedNs) {
        spentNs += endedNs - beganNs;
        nextTurnNs = endedNs + OTHERS_SHARE * spentNs;
        awaitsFlush = false;
    }
}
