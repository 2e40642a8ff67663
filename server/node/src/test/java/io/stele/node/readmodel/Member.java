package io.stele.node.readmodel;

/** One member of the model. A new one is also the image to which a rollback returns. */
final class Member {
    enum Status {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        WITHOUT_LEADER,
        /** It has started from an old image, and has met no peer yet. */
        ROLLED_BACK,
        /** Its host now follows the first leader of another timeline, under the same member ID. */
        FOREIGN,
        /** It hears a leader, on a disk whose committed writes the other members have lost. */
        GIVEN_UP
    }

    private static final int DIGIT_BITS = 4;
    private static final int DIGIT = 0xF;
    private static final int CHANGE = 0x8;

    final int id;
    Status status = Status.FOLLOWER;
    int term = 1;
    int commit = 1;
    int voteFloorTerm;

    /** A hexadecimal digit for each entry, from the lowest: its term, and {@link #CHANGE} for a change of voters. */
    int log = 1;

    /** A digit for each member: a leader's match index, or 1 for a candidate's vote. */
    private int support;

    Member(int id) {
        this.id = id;
    }

    Member copy() {
        Member copy = new Member(id);
        copy.become(status, term);
        copy.commit = commit;
        copy.voteFloorTerm = voteFloorTerm;
        copy.log = log;
        copy.support = support;
        return copy;
    }

    void become(Status newStatus, int newTerm) {
        status = newStatus;
        term = newTerm;
        support = 0;
    }

    int lastIndex() {
        return length(log);
    }

    static int length(int entries) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(entries) + DIGIT_BITS - 1) / DIGIT_BITS;
    }

    int termAt(int index) {
        return digit(log, index) & ~CHANGE;
    }

    int lastTerm() {
        return termAt(lastIndex());
    }

    static int prefix(int entries, int length) {
        return entries & ((1 << (DIGIT_BITS * length)) - 1);
    }

    void append(boolean isChange) {
        assert term < CHANGE && lastIndex() < 7 : "the scenario is too large for the encoding";
        log |= (term | (isChange ? CHANGE : 0)) << (DIGIT_BITS * lastIndex());
        support(id, lastIndex());
    }

    int changesUpTo(int index) {
        return Integer.bitCount(prefix(log, index) & 0x88888888);
    }

    /** A log with two changes proves the first one committed. */
    void inferCommit() {
        while (changesUpTo(commit) < changesUpTo(lastIndex()) - 1) {
            commit++;
        }
    }

    int support(int memberId) {
        return digit(support, memberId);
    }

    void support(int memberId, int value) {
        support += (value - support(memberId)) << (DIGIT_BITS * (memberId - 1));
    }

    boolean meetsPeers() {
        return status != Status.ROLLED_BACK && status != Status.FOREIGN && status != Status.GIVEN_UP;
    }

    View view() {
        boolean leads = status == Status.LEADER;
        return new View(id, status, term, commit, termAt(commit) == term, leads ? changesUpTo(commit) : 0);
    }

    @SuppressWarnings("EnumOrdinal")
    long bits() {
        int digits = (status.ordinal() << 12) | (term << 8) | (commit << 4) | voteFloorTerm;
        return ((long) log << 32) | ((long) support << 16) | digits;
    }

    private static int digit(int digits, int place) {
        return (digits >>> (DIGIT_BITS * (place - 1))) & DIGIT;
    }
}
