package io.stele.transport;

import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Decides from the members' answers to probes whether a read at any member is linearizable. This is the rule of the
 * Java client of 0.7.0, against which the members are still checked; later clients use {@link ReadConfirmation}.
 *
 * <p>The caller must send every probe after the read began, and must send the read, with the flag {@code committed},
 * behind one of the probes on the same connection. Reads at several members may share the answers. The answers may come
 * in any order, and several may be from one member.
 *
 * <p>Not thread-safe. An instance that is reused allocates nothing.
 */
public final class ReadQuorum {
    private static final int CAPACITY_INITIAL = 5;
    private static final int NONE = -1;

    /** What the answers so far say about a read. */
    public enum Verdict {
        /** The result is linearizable. */
        STANDS,
        /** The reading member had not learned the leader's commit index. Repeat the read. */
        BEHIND,
        /** No proof so far. Repeat the read if no further answer is due. */
        UNCONFIRMED
    }

    private long[] memberIds = new long[CAPACITY_INITIAL];
    private long[] origins = new long[CAPACITY_INITIAL];
    private long[] terms = new long[CAPACITY_INITIAL];
    private long[] commitIndexes = new long[CAPACITY_INITIAL];
    private int count;

    /** The answer whose term, commit index and voters the others are compared with. */
    private int leader = NONE;

    private long[] voterIds = new long[CAPACITY_INITIAL];
    private int voterCount;

    /** Forgets all answers. They say nothing about a read that began after their probes were sent. */
    public void reset() {
        count = 0;
        leader = NONE;
    }

    /**
     * Adds the fields of a {@code ProbeReply}.
     *
     * @param voters exactly the bytes of that field; they are copied
     * @return the answer's handle for {@link #verdict}, which may be negative
     * @throws MalformedMessageException if {@code voters} is not a list of IDs
     */
    public int add(long memberId, long origin, long term, long commitIndex, boolean confirms, DirectBuffer voters) {
        if (voters.capacity() % Long.BYTES != 0) {
            throw new MalformedMessageException("a probe's voters have " + voters.capacity() + " bytes");
        }
        if (!confirms) {
            return NONE;
        }
        if (count == memberIds.length) {
            memberIds = Arrays.copyOf(memberIds, 2 * count);
            origins = Arrays.copyOf(origins, 2 * count);
            terms = Arrays.copyOf(terms, 2 * count);
            commitIndexes = Arrays.copyOf(commitIndexes, 2 * count);
        }
        memberIds[count] = memberId;
        origins[count] = origin;
        terms[count] = term;
        commitIndexes[count] = commitIndex;
        if (voters.capacity() > 0 && isBetterLeader(term, commitIndex)) {
            leader = count;
            copyVoters(voters);
        }
        return count++;
    }

    /** The verdict on the reads that followed this answer's probe on its connection. */
    public Verdict verdict(int answer) {
        assert answer < count : "the answer is from before the last reset";
        if (leader == NONE || answer == NONE || !followsLeader(answer)) {
            return Verdict.UNCONFIRMED;
        }
        if (commitIndexes[answer] < commitIndexes[leader]) {
            return Verdict.BEHIND;
        }
        int confirmed = 0;
        for (int i = 0; i < voterCount; i++) {
            confirmed += hasConfirmed(voterIds[i]) ? 1 : 0;
        }
        return confirmed > voterCount / 2 ? Verdict.STANDS : Verdict.UNCONFIRMED;
    }

    /** Any leader's answer is safe. The earliest one of the latest leader lets the most reads stand. */
    private boolean isBetterLeader(long term, long commitIndex) {
        return leader == NONE || term > terms[leader] || (term == terms[leader] && commitIndex < commitIndexes[leader]);
    }

    private void copyVoters(DirectBuffer voters) {
        voterCount = voters.capacity() / Long.BYTES;
        if (voterCount > voterIds.length) {
            voterIds = new long[voterCount];
        }
        for (int i = 0; i < voterCount; i++) {
            voterIds[i] = voters.getLong(i * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        }
    }

    private boolean hasConfirmed(long voterId) {
        for (int i = 0; i < count; i++) {
            if (memberIds[i] == voterId && followsLeader(i)) {
                return true;
            }
        }
        return false;
    }

    private boolean followsLeader(int answer) {
        return terms[answer] == terms[leader] && origins[answer] == origins[leader];
    }
}
