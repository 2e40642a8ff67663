package io.stele.client;

import java.util.concurrent.TimeUnit;

/** What a client has seen of the member on one connection: its distance, its lag and its health. */
final class ReadMember {
    /**
     * A member that was behind gets reads again after this many current answers in a row. If it is behind at random,
     * with any probability p, a share of p(1 - p)^16 of its turns is repeated, which is below 2.3 %.
     */
    private static final int CURRENT_ANSWERS_MIN = 16;

    private static final long BACKOFF_MIN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(32);

    final MemberConnection connection;
    final long id;

    // What the member has not answered yet:
    int dueReadCount;
    int dueProbeCount;

    private long roundTripNs = -1;

    /** Whether the last answer confirmed the leader's term and origin. */
    private boolean confirms;

    /** The current answers that the member still has to give, before it gets reads of each kind. */
    private int linearizableDebt;

    private int serializableDebt;
    private boolean isBackingOff;
    private long backoffNs;
    private long retryNs;

    ReadMember(MemberConnection connection, long id) {
        this.connection = connection;
        this.id = id;
    }

    /** 0 until it has been measured. */
    long roundTripNs() {
        return Math.max(0, roundTripNs);
    }

    /** Queues and pauses only ever lengthen a sample, so the estimate falls at once and rises slowly. */
    void onRoundTrip(long sampleNs) {
        roundTripNs = roundTripNs < 0 ? sampleNs : Math.min(sampleNs, roundTripNs + (sampleNs - roundTripNs) / 8);
    }

    /** Whether the member is expected to confirm the leader, and in time. */
    boolean isHealthy() {
        return confirms && !isBackingOff;
    }

    boolean canRead(boolean isSerializable) {
        return isHealthy() && (isSerializable ? serializableDebt : linearizableDebt) == 0;
    }

    /** The member has confirmed the leader. The flags say whether a read of each kind would have stood. */
    void onConfirmed(boolean hasLeadersCommit, boolean hasClientsRevision, long nowNs) {
        confirms = true;
        isBackingOff &= retryNs - nowNs > 0;
        linearizableDebt = hasLeadersCommit ? Math.max(0, linearizableDebt - 1) : CURRENT_ANSWERS_MIN;
        serializableDebt = hasClientsRevision ? Math.max(0, serializableDebt - 1) : CURRENT_ANSWERS_MIN;
    }

    void onUnconfirmed() {
        confirms = false;
    }

    /** The member's result was too old, or an error that may be. */
    void onBehind() {
        linearizableDebt = CURRENT_ANSWERS_MIN;
        serializableDebt = CURRENT_ANSWERS_MIN;
    }

    /**
     * The member was late or unavailable. It may answer probes and still fail reads, so only a read ends the series.
     */
    void onFailed(long nowNs) {
        if (!isBackingOff) {
            isBackingOff = true;
            backoffNs = Math.min(BACKOFF_MAX_NS, Math.max(BACKOFF_MIN_NS, 2 * backoffNs));
            retryNs = nowNs + backoffNs;
        }
    }

    void onServed() {
        if (!isBackingOff) {
            backoffNs = 0;
        }
    }
}
