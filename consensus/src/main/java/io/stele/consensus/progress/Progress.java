package io.stele.consensus.progress;

/**
 * What the leader knows of one member's log, and how it sends to it. All transitions live here.
 *
 * <pre>
 *                  an append was refused, the member was unreachable
 *            +--------------------------------------------------------+
 *            v                                                        |
 *        +-------+   first acknowledgement                       +-----------+
 *   ---> | PROBE | --------------------------------------------> | REPLICATE |
 *        +-------+                                               +-----------+
 *          |   ^                                                      |
 *          |   | the snapshot was sent or failed      what it needs has been released
 *          v   |                                                      |
 *        +----------+                                                 |
 *        | SNAPSHOT | <-----------------------------------------------+
 *        +----------+
 * </pre>
 *
 * <p>Invariant: {@code 0 <= match < next}. {@code match} only grows: it counts what the member has made durable. The
 * exception is a member that restarts or reports lost entries.
 */
public final class Progress {
    /** How the leader sends. */
    public enum State {
        /** One append at a time, while the leader searches for the last matching index. */
        PROBE,
        /** Once the member has acknowledged a new entry, appends follow one another up to the in-flight limits. */
        REPLICATE,
        /** Nothing: the member gets a snapshot first. */
        SNAPSHOT
    }

    private final long memberId;
    private final Inflights inflights;
    private final RoundTrip roundTrip = new RoundTrip();
    private long syncTicks = -1;
    private long delayTicks = -1;
    private State state = State.PROBE;
    private long match;
    private long next;
    private boolean paused;
    /** Since the last probing began. A member that drops entries, as on a full disk, still answers empty appends. */
    private boolean hasMatchAdvanced;

    private boolean wasProbedInTick;
    private long snapshotIndex;
    private long sentCommit;
    private long ackedRound;
    private boolean active;
    private int silentTicks;
    private boolean hasNormalPriority = true;
    private boolean isEligible = true;
    private long leaderPriority = -1;
    private long token;
    private boolean incomingVoter;
    private boolean outgoingVoter;

    public Progress(long memberId, long next, Inflights inflights) {
        this.memberId = memberId;
        this.next = next;
        this.inflights = inflights;
    }

    public long memberId() {
        return memberId;
    }

    public State state() {
        return state;
    }

    public long match() {
        return match;
    }

    public long next() {
        return next;
    }

    public RoundTrip roundTrip() {
        return roundTrip;
    }

    /** What the member reports that an fsync takes; negative if it has not reported. */
    public long syncTicks() {
        return syncTicks;
    }

    /** Likewise, how long a write would wait if it led. */
    public long delayTicks() {
        return delayTicks;
    }

    public void onDelayReport(long ofSync, long ofWrite) {
        syncTicks = ofSync;
        delayTicks = ofWrite;
    }

    /** The highest commit index sent so far that the member is expected to be able to use. */
    public long sentCommit() {
        return sentCommit;
    }

    /** The last heartbeat round that the member has acknowledged. */
    public long ackedRound() {
        return ackedRound;
    }

    /** Whether the member has replied since this flag was last cleared. */
    public boolean isActive() {
        return active;
    }

    public void active(boolean onContact) {
        active = onContact;
        silentTicks = onContact ? 0 : silentTicks;
    }

    public void tick() {
        wasProbedInTick = false;
        silentTicks += silentTicks < Integer.MAX_VALUE ? 1 : 0;
    }

    /** Ticks since the member last replied to this leader. */
    public int silentTicks() {
        return silentTicks;
    }

    /** Whether the member last reported normal election priority. */
    public boolean hasNormalPriority() {
        return hasNormalPriority;
    }

    /** Whether the member would campaign if it were told to, as far as the leader knows. */
    public boolean isEligible() {
        return isEligible;
    }

    public void eligible(boolean value) {
        isEligible = value;
    }

    /** Negative until the member has reported it, and while it would not campaign. */
    public long leaderPriority() {
        return leaderPriority;
    }

    public void leaderPriority(long value) {
        leaderPriority = value;
    }

    public boolean isIncomingVoter() {
        return incomingVoter;
    }

    public boolean isOutgoingVoter() {
        return outgoingVoter;
    }

    public boolean isLearner() {
        return !incomingVoter && !outgoingVoter;
    }

    void voter(boolean incoming, boolean outgoing) {
        incomingVoter = incoming;
        outgoingVoter = outgoing;
    }

    /** Whether entries may be sent now. */
    public boolean maySend() {
        return switch (state) {
            case PROBE -> !paused;
            case REPLICATE -> hasMatchAdvanced ? !inflights.isFull() : next == match + 1;
            case SNAPSHOT -> false;
        };
    }

    /** Whether a heartbeat reply may cause an empty append: once a tick, because each read can start a heartbeat. */
    public boolean mayProbe() {
        return state != State.SNAPSHOT && !wasProbedInTick;
    }

    public void onProbe() {
        wasProbedInTick = true;
    }

    /** Records an append that is about to be sent. */
    public void onSent(int entryCount, long bytes, long commit) {
        assert entryCount == 0 || maySend();
        if (state == State.PROBE) {
            paused = true;
        } else if (entryCount > 0) {
            next += entryCount;
            inflights.add(next - 1, bytes);
        }
        long carried = state == State.PROBE ? next - 1 + entryCount : next - 1;
        sentCommit = Math.max(sentCommit, Math.min(commit, carried));
    }

    /** Records an acknowledgement; false if it does not advance the match index. */
    public boolean onAcked(long logIndex) {
        if (state == State.REPLICATE) {
            inflights.freeTo(logIndex);
        }
        paused = false;
        if (logIndex <= match) {
            return false;
        }
        match = logIndex;
        hasMatchAdvanced = true;
        next = Math.max(next, match + 1);
        return true;
    }

    /** The leader's own log has become durable. */
    public void onOwnDurable(long durable) {
        match = Math.max(match, durable);
        next = match + 1;
    }

    /** Records a rejection of the append after {@code refused}; false if the rejection is stale. */
    public boolean onRefused(long refused, long hint) {
        if (state == State.REPLICATE) {
            if (refused <= match) {
                return false;
            }
            becomeProbe();
            return true;
        }
        if (state == State.SNAPSHOT || next - 1 != refused) {
            return false;
        }
        next = Math.max(Math.min(refused, hint + 1), match + 1);
        sentCommit = Math.min(sentCommit, next - 1);
        paused = false;
        return true;
    }

    /**
     * Records that the member has lost acknowledged entries, as reported with a token. Its log matches the leader's up
     * to {@code agreed}, and does not after {@code agreedMax}.
     */
    public void onShortened(long agreed, long agreedMax, long newToken) {
        token = newToken;
        match = Math.min(match, agreed);
        if (state != State.SNAPSHOT) {
            becomeProbe();
            next = Math.max(match, agreedMax) + 1;
        }
    }

    /** The token that appends echo to confirm the member's loss; 0 if it has reported none. */
    public long token() {
        return token;
    }

    /** Records a heartbeat reply. Heartbeats overtake appends, so it does not show that an append was lost. */
    public void onHeartbeatReply(long round, long memberCommit, boolean isNormal) {
        active(true);
        hasNormalPriority = isNormal;
        ackedRound = Math.max(ackedRound, round);
        if (memberCommit < sentCommit && memberCommit < match) {
            sentCommit = memberCommit; // the append was lost, or the member restarted
        }
    }

    /** Counts the leader's own acknowledgement of a new heartbeat round. */
    public void onOwnRound(long round) {
        ackedRound = round;
        active = true;
    }

    public void becomeProbe() {
        long from = state == State.SNAPSHOT ? Math.max(match, snapshotIndex) : match;
        state = State.PROBE;
        next = from + 1;
        sentCommit = Math.min(sentCommit, next - 1);
        paused = false;
        hasMatchAdvanced = false;
        snapshotIndex = 0;
        inflights.clear();
    }

    public void becomeReplicate() {
        state = State.REPLICATE;
        next = match + 1;
        paused = false;
        inflights.clear();
    }

    public void becomeSnapshot(long logIndex) {
        state = State.SNAPSHOT;
        snapshotIndex = logIndex;
        paused = false;
        inflights.clear();
    }

    /** Returns to probing from the match index after a failed snapshot transfer. */
    public void onSnapshotFailed() {
        snapshotIndex = 0;
        becomeProbe();
        paused = true; // until the member replies, to avoid an immediate retry
    }

    @Override
    public String toString() {
        return memberId + ": " + state + " match=" + match + " next=" + next + (paused ? " paused" : "")
                + (isLearner() ? " learner" : "");
    }
}
