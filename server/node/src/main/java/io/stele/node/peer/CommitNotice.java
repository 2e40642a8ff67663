package io.stele.node.peer;

/**
 * Decides when the leader sends one follower an append that has only a new commit index. Such a notice costs the
 * follower a wake-up, and the next append with entries carries the index too.
 *
 * <p>A notice waits only if the follower serves no client, and if entries followed the last notice sooner than the
 * commit itself has taken. It then waits for twice that gap, and no longer than the commit. So occasional writes are
 * not delayed, and a slow disk or network does not lengthen the wait at the end of a burst.
 */
public final class CommitNotice {
    private boolean isAwaited = true;

    /** The leader's last index when the follower's latest request arrived. */
    private long requestedAtIndex;

    private long entriesNs;
    private boolean hasNotice;
    private long noticeNs;
    private long dueNs;

    /** How long after a notice the last entries came. */
    private long gapNs = Long.MAX_VALUE;

    /** The follower has forwarded a request, or asked for a read index. */
    public void onRequest(long lastIndex) {
        isAwaited = true;
        requestedAtIndex = lastIndex;
    }

    /** An acknowledgement that may be older than the follower's latest request cannot revoke that. */
    public void onAcknowledged(long logIndex, boolean commitMayWait) {
        if (!commitMayWait) {
            isAwaited = true;
        } else if (logIndex > requestedAtIndex) {
            isAwaited = false;
        }
    }

    /** The leader has new entries for the follower. */
    public void onEntries(long nowNs) {
        if (hasNotice) {
            hasNotice = false;
            gapNs = nowNs - noticeNs;
        }
        entriesNs = nowNs;
    }

    /** The leader has only a new commit index for the follower. */
    public void onNotice(long nowNs) {
        if (!hasNotice) {
            hasNotice = true;
            noticeNs = nowNs;
            long roundNs = nowNs - entriesNs;
            dueNs = gapNs <= roundNs ? nowNs + Math.min(roundNs, 2 * gapNs) : nowNs;
        }
    }

    /** How much longer the notice waits for entries; 0 if it is to be sent. */
    public long delayNs(long nowNs) {
        return hasNotice && !isAwaited ? Math.max(0, dueNs - nowNs) : 0;
    }
}
