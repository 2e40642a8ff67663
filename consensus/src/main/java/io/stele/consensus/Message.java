package io.stele.consensus;

import io.stele.consensus.log.EntryList;
import org.agrona.DirectBuffer;

/**
 * One message between members: a reusable struct. Every message has a type, sender, receiver and the sender's term
 * (PRE_VOTE and its grant: the term asked for). What else it carries:
 *
 * <pre>
 *   type             logIndex, logTerm     other fields
 *   PRE_VOTE         sender's last entry   commit, commitTerm, lowPriority
 *   VOTE             sender's last entry   commit, commitTerm, byTransfer
 *   their replies                          commit, commitTerm, refused
 *   APPEND           the previous entry    commit, lossToken, wantsReply, entries
 *   APPEND_REPLY     acknowledged index    lossToken, commitMayWait
 *     if refused     the append's index    lossToken, retryIndex, retryTerm, needsSnapshot
 *   HEARTBEAT                              commit, round, roundTripTicks, cannotCommit
 *   HEARTBEAT_REPLY                        commit, round, syncTicks, delayTicks, leaderPriority, lowPriority,
 *                                          ineligible
 *   SNAPSHOT         an entry to cover
 *   READ                                   readAttempt
 *   READ_REPLY       the read index        readAttempt, refused
 *   TRANSFER                               transferTarget
 *   CAMPAIGN_NOW
 * </pre>
 *
 * <p>An outgoing APPEND names its entries only by {@link #logIndex()} and {@link #entryCount()}: they are in the log by
 * the time the message is sent, and the sender encodes them from there. An incoming one carries them in
 * {@link #entries()}; the core copies what it keeps.
 */
public final class Message {
    /** A time that the sender has not measured. */
    public static final long UNKNOWN = -1;

    private final EntryList entries = new EntryList();
    private MessageType type;
    private long from;
    private long to;
    private long term;
    private long logIndex;
    private long logTerm;
    private long commit;
    private long commitTerm;
    private long round;
    private long readAttempt;
    private long retryIndex;
    private long retryTerm;
    private long lossToken;
    private long roundTripTicks;
    private long syncTicks;
    private long delayTicks;
    private long leaderPriority;
    private long transferTarget;
    private boolean refused;
    private boolean byTransfer;
    private boolean lowPriority;
    private boolean ineligible;
    private boolean wantsReply;
    private boolean needsSnapshot;
    private boolean cannotCommit;
    private boolean commitMayWait;
    private int entryCount;

    /** Resets the message, giving all other fields their defaults. */
    public Message reset(MessageType newType, long sender, long receiver, long senderTerm) {
        type = newType;
        from = sender;
        to = receiver;
        term = senderTerm;
        logIndex = 0;
        logTerm = 0;
        commit = 0;
        commitTerm = 0;
        round = 0;
        readAttempt = 0;
        retryIndex = 0;
        retryTerm = 0;
        lossToken = 0;
        roundTripTicks = 0;
        syncTicks = UNKNOWN;
        delayTicks = UNKNOWN;
        leaderPriority = RaftConfig.LEADER_PRIORITY_DEFAULT;
        transferTarget = 0;
        refused = false;
        byTransfer = false;
        lowPriority = false;
        ineligible = false;
        wantsReply = false;
        needsSnapshot = false;
        cannotCommit = false;
        commitMayWait = false;
        entryCount = 0;
        entries.clear();
        return this;
    }

    /** Copies all of another message except its entries and their count. */
    public Message copyFields(Message other) {
        reset(other.type, other.from, other.to, other.term).log(other.logIndex, other.logTerm);
        commit = other.commit;
        commitTerm = other.commitTerm;
        round = other.round;
        readAttempt = other.readAttempt;
        retryIndex = other.retryIndex;
        retryTerm = other.retryTerm;
        lossToken = other.lossToken;
        roundTripTicks = other.roundTripTicks;
        syncTicks = other.syncTicks;
        delayTicks = other.delayTicks;
        leaderPriority = other.leaderPriority;
        transferTarget = other.transferTarget;
        refused = other.refused;
        byTransfer = other.byTransfer;
        lowPriority = other.lowPriority;
        ineligible = other.ineligible;
        wantsReply = other.wantsReply;
        needsSnapshot = other.needsSnapshot;
        cannotCommit = other.cannotCommit;
        commitMayWait = other.commitMayWait;
        return this;
    }

    public Message log(long index, long indexTerm) {
        logIndex = index;
        logTerm = indexTerm;
        return this;
    }

    /** For an outgoing APPEND: the number of entries after {@link #logIndex()} to send. */
    public Message entryCount(int count) {
        entryCount = count;
        return this;
    }

    /** For an incoming APPEND: adds the next entry. Its buffer must stay valid until the core has stepped. */
    public Message addEntry(long entryTerm, byte newEntryType, DirectBuffer buffer, int offset, int length) {
        entryCount++;
        entries.add(logIndex + entryCount, entryTerm, newEntryType, buffer, offset, length);
        return this;
    }

    /** For an incoming APPEND whose later entries cannot be taken yet. The leader sends them again. */
    public void keepEntries(int count) {
        entryCount = count;
        entries.cut(count);
    }

    public MessageType type() {
        return type;
    }

    public long from() {
        return from;
    }

    public long to() {
        return to;
    }

    public long term() {
        return term;
    }

    public long logIndex() {
        return logIndex;
    }

    public long logTerm() {
        return logTerm;
    }

    /** The sender's commit index. A HEARTBEAT has no more than its receiver is known to hold. */
    public long commit() {
        return commit;
    }

    public Message commit(long value) {
        commit = value;
        return this;
    }

    /** The term of the entry at {@link #commit()}. */
    public long commitTerm() {
        return commitTerm;
    }

    public Message commitTerm(long value) {
        commitTerm = value;
        return this;
    }

    /** The number of a heartbeat within its leader's term. */
    public long round() {
        return round;
    }

    public Message round(long value) {
        round = value;
        return this;
    }

    /** The number of a follower's request for a read index; never reused. */
    public long readAttempt() {
        return readAttempt;
    }

    public Message readAttempt(long value) {
        readAttempt = value;
        return this;
    }

    /** After a refused append: the follower's last entry that may match the leader's log. */
    public long retryIndex() {
        return retryIndex;
    }

    public Message retryIndex(long value) {
        retryIndex = value;
        return this;
    }

    /** The term of the entry at {@link #retryIndex()}. */
    public long retryTerm() {
        return retryTerm;
    }

    public Message retryTerm(long value) {
        retryTerm = value;
        return this;
    }

    /** A follower's report of lost entries, or the leader's echo of it; else 0. See {@link VoteFloor}. */
    public long lossToken() {
        return lossToken;
    }

    public Message lossToken(long value) {
        lossToken = value;
        return this;
    }

    /** The round trip that the leader has measured to the receiver. */
    public long roundTripTicks() {
        return roundTripTicks;
    }

    public Message roundTripTicks(long value) {
        roundTripTicks = value;
        return this;
    }

    /** What the sender's fsync takes, or {@link #UNKNOWN}. */
    public long syncTicks() {
        return syncTicks;
    }

    public Message syncTicks(long value) {
        syncTicks = value;
        return this;
    }

    /** The longest of a write's waits for the sender's disk, or {@link #UNKNOWN}. */
    public long delayTicks() {
        return delayTicks;
    }

    public Message delayTicks(long value) {
        delayTicks = value;
        return this;
    }

    /** The sender's {@link RaftConfig#leaderPriority()}. */
    public long leaderPriority() {
        return leaderPriority;
    }

    public Message leaderPriority(long value) {
        leaderPriority = value;
        return this;
    }

    /** The member that should lead. */
    public long transferTarget() {
        return transferTarget;
    }

    public Message transferTarget(long value) {
        transferTarget = value;
        return this;
    }

    /** Whether the reply rejects its request. */
    public boolean refused() {
        return refused;
    }

    public Message refused(boolean value) {
        refused = value;
        return this;
    }

    /** Whether the leader asked for this campaign, so that voters answer although they hear from it. */
    public boolean byTransfer() {
        return byTransfer;
    }

    public Message byTransfer(boolean value) {
        byTransfer = value;
        return this;
    }

    /** Whether the sender would rather have another member lead. */
    public boolean lowPriority() {
        return lowPriority;
    }

    public Message lowPriority(boolean value) {
        lowPriority = value;
        return this;
    }

    /** Whether the sender would not campaign if the leader told it to. */
    public boolean ineligible() {
        return ineligible;
    }

    public Message ineligible(boolean value) {
        ineligible = value;
        return this;
    }

    /** Whether the follower must reply even if the append brings nothing new. */
    public boolean wantsReply() {
        return wantsReply;
    }

    public Message wantsReply(boolean value) {
        wantsReply = value;
        return this;
    }

    /** Whether the sender has no configuration. No entry holds a cluster's first one. */
    public boolean needsSnapshot() {
        return needsSnapshot;
    }

    public Message needsSnapshot(boolean value) {
        needsSnapshot = value;
        return this;
    }

    /** Whether no client of the follower waits for the commit index. The node sets and reads this. */
    public boolean commitMayWait() {
        return commitMayWait;
    }

    public Message commitMayWait(boolean value) {
        commitMayWait = value;
        return this;
    }

    /** Whether the leader's writes are stuck. The node sets and reads this for its health checks. */
    public boolean cannotCommit() {
        return cannotCommit;
    }

    public Message cannotCommit(boolean value) {
        cannotCommit = value;
        return this;
    }

    public int entryCount() {
        return entryCount;
    }

    public EntryList entries() {
        return entries;
    }

    /** Whether only a leader sends this type. */
    boolean isFromLeader() {
        return type == MessageType.APPEND || type == MessageType.HEARTBEAT;
    }

    public boolean isElectionMessage() {
        return type == MessageType.PRE_VOTE
                || type == MessageType.PRE_VOTE_REPLY
                || type == MessageType.VOTE
                || type == MessageType.VOTE_REPLY;
    }

    /** Throws on a message that no correct member sends, before it can affect any state. */
    public void check(long receiver) {
        if (type == null || from == 0 || from == receiver || to != receiver || term <= 0) {
            throw new IllegalArgumentException("malformed " + this);
        }
        if ((logIndex | logTerm | commit | commitTerm | retryIndex | retryTerm | roundTripTicks | leaderPriority) < 0) {
            throw new IllegalArgumentException("negative field in " + this);
        }
        if (type == MessageType.SNAPSHOT || syncTicks < UNKNOWN || delayTicks < UNKNOWN) {
            throw new IllegalArgumentException("malformed " + this);
        }
        if (type == MessageType.APPEND) {
            checkEntries();
        }
    }

    private void checkEntries() {
        if (entryCount != entries.count() || logTerm > term) {
            throw new IllegalArgumentException("malformed " + this);
        }
        long before = logTerm;
        for (int i = 0; i < entries.count(); i++) {
            long entryTerm = entries.get(i).term();
            if (entryTerm < before || entryTerm > term || entries.get(i).length() < 0) {
                throw new IllegalArgumentException("terms of the entries do not ascend in " + this);
            }
            before = entryTerm;
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append(from)
                .append("->")
                .append(to)
                .append(' ')
                .append(type)
                .append(" term=")
                .append(term);
        append(text, " log=", logIndex, logIndex != 0 || logTerm != 0);
        append(text, "/", logTerm, logIndex != 0 || logTerm != 0);
        append(text, " commit=", commit, commit != 0);
        append(text, " commitTerm=", commitTerm, commitTerm != 0);
        append(text, " round=", round, round != 0);
        append(text, " readAttempt=", readAttempt, readAttempt != 0);
        append(text, " retryIndex=", retryIndex, retryIndex != 0);
        append(text, " retryTerm=", retryTerm, retryTerm != 0);
        append(text, " lossToken=", lossToken, lossToken != 0);
        append(text, " roundTripTicks=", roundTripTicks, roundTripTicks != 0);
        append(text, " syncTicks=", syncTicks, syncTicks != UNKNOWN);
        append(text, " delayTicks=", delayTicks, delayTicks != UNKNOWN);
        append(text, " leaderPriority=", leaderPriority, leaderPriority != RaftConfig.LEADER_PRIORITY_DEFAULT);
        append(text, " transferTarget=", transferTarget, transferTarget != 0);
        append(text, " entries=", entryCount, entryCount != 0);
        return text.append(refused ? " refused" : "")
                .append(byTransfer ? " byTransfer" : "")
                .append(lowPriority ? " lowPriority" : "")
                .append(ineligible ? " ineligible" : "")
                .append(wantsReply ? " wantsReply" : "")
                .append(needsSnapshot ? " needsSnapshot" : "")
                .append(cannotCommit ? " cannotCommit" : "")
                .append(commitMayWait ? " commitMayWait" : "")
                .toString();
    }

    private static void append(StringBuilder text, String label, long value, boolean shown) {
        if (shown) {
            text.append(label).append(value);
        }
    }
}
