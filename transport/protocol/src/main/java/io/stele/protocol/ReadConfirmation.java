package io.stele.protocol;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Decides whether the reads on one connection to the leader are linearizable. docs/design/replication.md has the
 * argument.
 *
 * <p>The caller numbers its probes from 1, and sends each to the leader and to the other members. A read has the flag
 * {@code committed}, and the number of a probe that is ahead of it on the connection but was sent after the read began.
 * So an answer to that probe or to any later one was given after the read began.
 *
 * <p>Not thread-safe. It allocates only for a member's first answer.
 */
public final class ReadConfirmation {
    /** What the answers so far say about a read. */
    public enum Verdict {
        /** The result is linearizable. */
        STANDS,
        /** The result needs further answers. */
        OPEN,
        /** The result cannot be confirmed. Repeat the read. */
        VOID
    }

    /** A member's latest answer. */
    private static final class Answer {
        long memberId;
        long number;
        long timelineId;
        long term;
        boolean confirms;
    }

    private final List<Answer> answers = new ArrayList<>();
    private final LongArrayList voterIds = new LongArrayList();
    private long timelineId;
    private long term;

    /** From this probe up to {@link #answered}, the leader has answered each one as the leader of {@link #term}. */
    private long first = 1;

    private long answered;
    private long confirmed;

    /**
     * Adds the fields of a {@code ProbeReply} from the connection that carries the reads.
     *
     * @param voters exactly the bytes of that field; they are copied
     * @throws MalformedMessageException if {@code voters} is not a list of IDs
     */
    public void onLeader(
            long number, long memberId, long itsTimelineId, long itsTerm, boolean confirms, DirectBuffer voters) {
        if (voters.capacity() % Long.BYTES != 0) {
            throw new MalformedMessageException("a probe's voters have " + voters.capacity() + " bytes");
        }
        if (number <= answered) {
            return;
        }
        if (!confirms || voters.capacity() == 0) {
            first = Math.max(first, number + 1);
        } else if (number != answered + 1 || itsTimelineId != timelineId || itsTerm != term) {
            first = Math.max(first, number);
        }
        answered = number;
        timelineId = itsTimelineId;
        term = itsTerm;
        voterIds.clear();
        for (int offset = 0; offset < voters.capacity(); offset += Long.BYTES) {
            voterIds.addLong(voters.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        }
        onMember(number, memberId, itsTimelineId, itsTerm, confirms);
    }

    /** Adds the fields of any member's {@code ProbeReply}. */
    public void onMember(long number, long memberId, long itsTimelineId, long itsTerm, boolean confirms) {
        Answer answer = find(memberId);
        if (answer == null) {
            answer = new Answer();
            answer.memberId = memberId;
            answers.add(answer);
        }
        if (number > answer.number) {
            answer.number = number;
            answer.timelineId = itsTimelineId;
            answer.term = itsTerm;
            answer.confirms = confirms;
        }
        for (int i = 0; i < answers.size(); i++) {
            long candidate = Math.min(answers.get(i).number, answered);
            if (candidate > confirmed && hasMajority(candidate)) {
                confirmed = candidate;
            }
        }
    }

    /** The leader has answered, in this term, a linearizable request that was sent after the probe with this number. */
    public void onReadIndex(long number, long itsTerm) {
        if (itsTerm == term && number <= answered) {
            confirmed = Math.max(confirmed, number);
        } else {
            onFailed(number);
        }
    }

    /** The leader will not answer this probe, or the request that followed it. */
    public void onFailed(long number) {
        if (number > confirmed) {
            first = Math.max(first, number + 1);
        }
    }

    /** The verdict on the reads with this number. */
    public Verdict verdict(long number) {
        if (number < first) {
            return Verdict.VOID;
        }
        return number <= confirmed ? Verdict.STANDS : Verdict.OPEN;
    }

    /** Whether the leader has answered this probe, and only the majority is missing. */
    public boolean awaitsMembers(long number) {
        return number <= answered && verdict(number) == Verdict.OPEN;
    }

    /** Whether a probe has been confirmed since the last one that could not be. */
    public boolean hasConfirmed() {
        return confirmed >= first;
    }

    /** Whether this member's latest answer confirms the leader's term and timeline ID. */
    public boolean follows(long memberId) {
        Answer answer = find(memberId);
        return answer != null && answer.confirms && answer.term == term && answer.timelineId == timelineId;
    }

    /** Whether an answer with this timeline ID and term shows that the leader has a successor. */
    public boolean isSuperseded(long itsTimelineId, long itsTerm) {
        return answered > 0 && itsTimelineId == timelineId && itsTerm > term;
    }

    private boolean hasMajority(long number) {
        int count = 0;
        for (int i = 0; i < voterIds.size(); i++) {
            long voterId = voterIds.getLong(i);
            count += follows(voterId) && find(voterId).number >= number ? 1 : 0;
        }
        return count > voterIds.size() / 2;
    }

    private Answer find(long memberId) {
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i).memberId == memberId) {
                return answers.get(i);
            }
        }
        return null;
    }
}
