package io.stele.consensus;

import io.stele.consensus.log.EntryList;
import org.agrona.DirectBuffer;

/**
 * One message between members: a reusable struct. Every message has a type, sender, receiver and the sender's term
 * (PRE_VOTE and its grant: the term asked for). What else it carries:
 *
 * <pre>
 *   type             logIndex      logTerm  commit   round    hint   flag       entries
 *   PRE_VOTE, VOTE   last entry    its term sender's below    its    transfer   .
 *   ..._REPLY        .             .        sender's .        term   refused    .
 *   APPEND           previous      its term leader's .        .      answer     entries after logIndex
 *   APPEND_REPLY     acknowledged  .        .        .        .      .          .
 *     refused        of the append hint's   .        see below where  refused    .
 *   HEARTBEAT        .             .        safe     round    below  .          .
 *   HEARTBEAT_REPLY  fsync time    disk's   member's round    below  unfit      .
 *   SNAPSHOT         at least this its term .        .        .      .          .
 *   READ             .             .        .        attempt  .      .          .
 *   READ_REPLY       read index    .        .        attempt  .      refused    .
 *   TRANSFER         .             .        .        .        target .          .
 *   CAMPAIGN_NOW     .             .        .        .        .      .          .
 * </pre>
 *
 * <p>Round 1 in a PRE_VOTE says that the member has low election priority, see {@link ElectionPriority#LOW}.
 *
 * <p>Round 1 in a PRE_VOTE_REPLY makes it a save report. Its term is always 1, because the sender's is not durable.
 * Releases up to 0.5.0 ignore it from term 2 on, and before that take it for a refused pre-vote.
 *
 * <p>Hint 1 in a HEARTBEAT_REPLY says that the member would not campaign, see {@link ElectionPriority#INELIGIBLE}.
 * Releases before 0.4.0 neither send nor read it. A higher hint is 2 plus a leader priority that is not the default,
 * which releases up to 0.5.0 ignore.
 *
 * <p>The hint of a HEARTBEAT is the round trip to its receiver, in ticks. The two times in a HEARTBEAT_REPLY are those
 * of {@link Leadership#diskDelay}, plus 1. Releases up to 0.5.0 send 0 in all three, and do not read them.
 *
 * <p>Round 1 in a refused APPEND_REPLY says that the member has no configuration and needs a snapshot, because no entry
 * holds a cluster's first configuration. Round 2 in any APPEND_REPLY says that the member has lost entries that it may
 * have acknowledged; commit then holds a token, which the leader echoes as the round of its later appends, see
 * {@link VoteFloor}.
 *
 * <p>An outgoing APPEND names its entries only by {@link #logIndex()} and {@link #entryCount()}: they are in the log by
 * the time the message is sent, and the sender encodes them from there. An incoming one carries them in
 * {@link #entries()}; the core copies what it keeps.
 */
public final class Message {
    static final long LOW = 1;
    static final long SAVING = 1;

    /** The hint of a HEARTBEAT_REPLY from a member that would not campaign. */
    static final long INELIGIBLE = 1;

    /** The hint of a HEARTBEAT_REPLY from any other member is its leader priority plus this, or 0. */
    static final long PRIORITY_BASE = 2;

    static final long NEEDS_SNAPSHOT = 1;
    static final long LOG_SHORTENED = 2;

    private final EntryList entries = new EntryList();
    private MessageType type;
    private long from;
    private long to;
    private long term;
    private long logIndex;
    private long logTerm;
    private long commit;
    private long round;
    private long hint;
    private boolean flag;
    private int entryCount;

    /** Resets the message, zeroing all other fields. */
    public Message reset(MessageType newType, long sender, long receiver, long senderTerm) {
        type = newType;
        from = sender;
        to = receiver;
        term = senderTerm;
        logIndex = 0;
        logTerm = 0;
        commit = 0;
        round = 0;
        hint = 0;
        flag = false;
        entryCount = 0;
        entries.clear();
        return this;
    }

    public Message log(long index, long indexTerm) {
        logIndex = index;
        logTerm = indexTerm;
        return this;
    }

    public Message commit(long value) {
        commit = value;
        return this;
    }

    public Message round(long value) {
        round = value;
        return this;
    }

    public Message hint(long value) {
        hint = value;
        return this;
    }

    public Message flag(boolean value) {
        flag = value;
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

    public long commit() {
        return commit;
    }

    /** A heartbeat round or a read attempt; never reused. */
    public long round() {
        return round;
    }

    public long hint() {
        return hint;
    }

    /**
     * The type's flag. In a vote request: a leadership transfer, which bypasses leader stickiness. In an append: a
     * reply is required. In a heartbeat reply: the member should not lead. In other replies: rejected.
     */
    public boolean flag() {
        return flag;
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
        if (logIndex < 0 || logTerm < 0 || commit < 0) {
            throw new IllegalArgumentException("negative field in " + this);
        }
        if (type == MessageType.SNAPSHOT || (type != MessageType.TRANSFER && hint < 0)) {
            throw new IllegalArgumentException("malformed " + this);
        }
        if (type == MessageType.APPEND) {
            checkEntries();
        }
    }

    /** Whether the message says only that its sender is still saving a term or vote. */
    boolean isSaveReport() {
        return type == MessageType.PRE_VOTE_REPLY && round == SAVING;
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
        append(text, " round=", round, round != 0);
        append(text, " hint=", hint, hint != 0);
        append(text, " entries=", entryCount, entryCount != 0);
        return text.append(flag ? flagText() : "").toString();
    }

    private String flagText() {
        return switch (type) {
            case PRE_VOTE, VOTE -> " transfer";
            case APPEND -> " answer";
            case HEARTBEAT -> " stuck";
            case HEARTBEAT_REPLY -> " unfit";
            default -> " refused";
        };
    }

    private static void append(StringBuilder text, String label, long value, boolean shown) {
        if (shown) {
            text.append(label).append(value);
        }
    }
}
