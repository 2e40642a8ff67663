package io.stele.client;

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

    private boolean isLate;
    private boolean isStuck;

    /** The members that were left for having no leader, since one last had a leader. */
    private int moveCount;

    Lateness(long nowNs) {
        onNewMember(nowNs);
    }

    void onNewMember(long nowNs) {
        usedSinceNs = nowNs;
        validNs = nowNs;
        sinceNs = nowNs;
        isLate = false;
        isStuck = false;
    }

    /** A request that began then has exceeded its patience. No member is judged in less than the silence limit. */
    void onLate(long startNs, long patienceNs, long silenceLimitNs, long nowNs) {
        long beganHereNs = startNs - usedSinceNs > 0 ? startNs : usedSinceNs;
        if (beganHereNs - validNs > 0) {
            sinceNs = beganHereNs;
        }
        validNs = nowNs + 2 * silenceLimitNs;
        isLate = nowNs - sinceNs > silenceLimitNs << Math.min(moveCount, DOUBLINGS_MAX);
        isStuck = nowNs - sinceNs > Math.max(silenceLimitNs, patienceNs);
    }

    /** The member has refused a request that only the leader, or only a voter, serves. */
    void onWrongMember(long silenceLimitNs, long nowNs) {
        validNs = nowNs + 2 * silenceLimitNs;
        isStuck = true;
    }

    /** Whether requests cannot wait any longer for this member to find a leader. It may be cut off from the others. */
    boolean isLate(long nowNs) {
        return isLate && nowNs - validNs < 0;
    }

    /** Whether this member alone has made a request late. If it has a leader, that one may serve the request. */
    boolean isStuck(long nowNs) {
        return isStuck && nowNs - validNs < 0;
    }

    void onLeftLeaderless() {
        moveCount++;
    }

    void onLeader() {
        moveCount = 0;
    }
}
