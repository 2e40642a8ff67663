package io.stele.client;

import io.stele.transport.HeapBuffer;
import io.stele.transport.MessageSequence;
import io.stele.transport.ReadQuorum;
import io.stele.transport.codec.ProbeReplyDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** The answers to the probes of one {@link ReadRound}, and what they say about the members. The leader is the first. */
final class Probes {
    private static final class Answer {
        boolean isDue;
        boolean confirms;
        int handle;
        long origin;
        long term;
        long commitIndex;
        long revision;
    }

    /** The probed members. The round fills it before {@link #begin}. */
    final List<ReadMember> probed = new ArrayList<>();

    private final ReadMembers members;
    private final List<Answer> answers = new ArrayList<>();
    private final ReadQuorum quorum = new ReadQuorum();
    private final MessageSequence messages = new MessageSequence();
    private final ProbeReplyDecoder reply = new ProbeReplyDecoder();
    private final HeapBuffer voters = new HeapBuffer(new byte[0]);
    private int dueCount;

    Probes(ReadMembers members) {
        this.members = members;
    }

    void begin() {
        quorum.reset();
        dueCount = probed.size();
        for (int i = 0; i < probed.size(); i++) {
            if (i == answers.size()) {
                answers.add(new Answer());
            }
            answers.get(i).isDue = true;
            answers.get(i).confirms = false;
        }
    }

    boolean isComplete() {
        return dueCount == 0;
    }

    void onReply(int index, DirectBuffer buffer, int offset, int length) {
        messages.first(buffer, offset, length).decode(reply).wrapVoters(voters);
        Answer answer = answers.get(index);
        answer.origin = reply.origin();
        answer.term = reply.raftTerm();
        answer.commitIndex = reply.commitIndex();
        answer.revision = reply.revision();
        answer.handle = quorum.add(
                reply.memberId(), answer.origin, answer.term, answer.commitIndex, reply.confirms() != 0, voters);
        answer.confirms = reply.confirms() != 0 && (index > 0 || voters.capacity() > 0);
        if (probed.get(index) == members.leader()) {
            members.onVoters(voters);
        }
        onEnded(index);
    }

    void onEnded(int index) {
        answers.get(index).isDue = false;
        dueCount--;
    }

    /** Whether the reads that followed this member's probe are linearizable. */
    boolean confirm(ReadMember reader) {
        Answer answer = answers.get(probed.indexOf(reader));
        return answer.confirms && quorum.verdict(answer.handle) == ReadQuorum.Verdict.STANDS;
    }

    /** 0 if the leader has not answered. */
    long leadersRevision() {
        return answers.get(0).confirms ? answers.get(0).revision : 0;
    }

    /** Tells each member how its answer compares with the leader's, and with the revision that it should have. */
    void rateMembers(long expectedRevision, long nowNs) {
        Answer leader = answers.get(0);
        if (probed.get(0) != members.leader()) {
            return;
        }
        for (int i = 0; i < probed.size(); i++) {
            Answer answer = answers.get(i);
            ReadMember member = probed.get(i);
            if (answer.isDue) {
                member.onFailed(nowNs);
            } else if (answer.confirms
                    && leader.confirms
                    && answer.term == leader.term
                    && answer.origin == leader.origin) {
                member.onConfirmed(
                        answer.commitIndex >= leader.commitIndex, answer.revision >= expectedRevision, nowNs);
            } else {
                member.onUnconfirmed();
            }
        }
    }
}
