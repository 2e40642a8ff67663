package io.stele.client.internal.connection;

/**
 * What the late requests of a light client say about its member. A request is late when it has waited for a third of
 * its timeout, which leaves time to try another member. Guarded by the {@link ConnectionSlot}'s lock.
 */
final class Lateness {
    private static final int DOUBLINGS_MAX = 4;

    private long usedSinceNs;

    /** When the first of the recent late requests began to wait for this member. */
    private long sinceNs;

    /** The last report counts until this time. */
    private long validNs;

    /** Whether the member has named no leader to a late request, and none since. */
    private boolean isLeaderless;

    private long leaderlessSinceNs;
    private boolean isStuck;

    /** The members that were left for having no leader or being behind, since one last had a leader. */
    private int moveCount;

    Lateness(long nowNs) {
        onNewMember(nowNs);
    }

    void onNewMember(long nowNs) {
        usedSinceNs = nowNs;
        validNs = nowNs;
        sinceNs = nowNs;
        isLeaderless = false;
        isStuck = false;
    }

    /** A request that began then has exceeded its patience. No member is judged in less than the silence limit. */
    void onLate(long startNs, long patienceNs, long silenceLimitNs, long nowNs) {
        long beganHereNs = startNs - usedSinceNs > 0 ? startNs : usedSinceNs;
        if (beganHereNs - validNs > 0) {
            sinceNs = beganHereNs;
        }
        validNs = nowNs + 2 * silenceLimitNs;
        isStuck = nowNs - sinceNs > Math.max(silenceLimitNs, patienceNs);
    }

    /** The member has refused a request that only the leader, or only a voter, serves. */
    void onWrongMember(long silenceLimitNs, long nowNs) {
        validNs = nowNs + 2 * silenceLimitNs;
        isStuck = true;
    }

    /**
     * The member has named no leader. Returns whether to leave it, because it may be cut off from the others. The time
     * between late requests counts too, since a call with a short timeout never waits for the limit by itself.
     */
    boolean leavesLeaderless(long silenceLimitNs, long nowNs) {
        if (nowNs - validNs >= 0) {
            return false;
        }
        if (!isLeaderless) {
            isLeaderless = true;
            leaderlessSinceNs = sinceNs;
        }
        return nowNs - leaderlessSinceNs > doubled(silenceLimitNs);
    }

    /** Whether to leave a replica that is behind: the first at once, and later ones more slowly, as all may be. */
    boolean leavesBehind(long silenceLimitNs, long nowNs) {
        return nowNs - usedSinceNs >= doubled(silenceLimitNs) - silenceLimitNs;
    }

    private long doubled(long silenceLimitNs) {
        return silenceLimitNs << Math.min(moveCount, DOUBLINGS_MAX);
    }

    /** Whether this member alone has made a request late. If it has a leader, that one may serve the request. */
    boolean isStuck(long nowNs) {
        return isStuck && nowNs - validNs < 0;
    }

    void onLeft() {
        moveCount++;
    }

    void onLeader() {
        isLeaderless = false;
        moveCount = 0;
    }
}
