package io.stele.client.internal.connection;

import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.internal.codec.ReplyFields;
import io.stele.client.internal.codec.RequestWriter;
import io.stele.client.internal.request.Request;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReadConfirmation;
import io.stele.protocol.ReadConfirmation.Verdict;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ProbeReplyDecoder;
import org.agrona.DirectBuffer;

/**
 * Confirms the linearizable gets on one connection to the leader, by the rule of {@link ReadConfirmation}.
 *
 * <p>A get follows a numbered probe on that connection, and shares it with all gets that begin before it is written to
 * the socket. The connection holds a result back until one of two proofs has arrived:
 *
 * <ul>
 *   <li><b>The members' answers.</b> When the probe is written, the other members are probed too.
 *   <li><b>The leader's read index.</b> The leader is asked for one when the connection's sweep finds a get unconfirmed
 *       after a round trip, or at once if the get's timeout leaves no time for that.
 * </ul>
 *
 * <p>Whichever came first last time is used next. The token of each request is the number of its probe. This object's
 * lock guards all state.
 */
final class ReadConfirmer {
    private static final DirectBuffer PROBE = new HeapBuffer(new RequestWriter().probe());

    /** No lease has the ID 0. The leader answers after a read index, and the user needs no permission on any key. */
    private static final DirectBuffer READ_INDEX = new HeapBuffer(new RequestWriter().leaseTimeToLive(0, false));

    /** A get may wait for probes for this part of its timeout, which is extended by that wait. */
    private static final int DETOUR_DIVISOR = 4;

    /** The proof on which new gets rely. */
    private enum Proof {
        /** The leader answers a get at once, and the connection holds the result back. */
        MEMBERS,
        /** Gets are plain linearizable requests. The probes go on, to find out when they are faster again. */
        LEADER
    }

    /** The probe after the last one that was written. */
    private enum NextProbe {
        /** The next get queues it. */
        NONE,
        /** It waits to be written, and new gets share it. */
        QUEUED,
        /** Likewise, and a request for a read index will follow it at once. */
        URGENT
    }

    private final MemberConnection leader;
    private final ReadConnections others;
    private final ReadConfirmation rule = new ReadConfirmation();
    private final ReplyHandler leaderAnswers = new LeaderAnswers();
    private final ReplyHandler memberAnswers = new MemberAnswers();
    private final ReplyHandler readIndexes = new ReadIndexes();
    private final MessageSequence messages = new MessageSequence();
    private final ProbeReplyDecoder answer = new ProbeReplyDecoder();
    private final HeapBuffer voters = new HeapBuffer(new byte[0]);

    private Proof proof = Proof.MEMBERS;
    private NextProbe nextProbe = NextProbe.NONE;

    /** The number of the last probe that was written. */
    private long sentNumber;

    /** The number of the last probe that a request for a read index has followed. */
    private long askedNumber;

    /** Whether the connection holds a result that has no verdict yet. */
    private boolean isAwaited;

    ReadConfirmer(MemberConnection leader, ReadConnections others) {
        this.leader = leader;
        this.others = others;
    }

    // ---- 1. On any thread, a get is queued behind a probe.

    /** Returns a {@link SendResult}. */
    int send(Request get) {
        long number;
        boolean needsVerdict;
        synchronized (this) {
            number = probe();
            needsVerdict = number != 0 && proof == Proof.MEMBERS && rule.hasConfirmed();
            if (needsVerdict && get.deadline.timeoutNs() / DETOUR_DIVISOR < leader.detourNs()) {
                nextProbe = NextProbe.URGENT;
            }
        }
        return leader.sendBehindProbe(get, number, needsVerdict);
    }

    /** Returns the number of a probe that has not been written yet; 0 if none can be sent. */
    synchronized long probe() {
        long number = sentNumber + 1;
        if (nextProbe == NextProbe.NONE) {
            if (others.open().length == 0 || leader.sendProbe(PROBE, leaderAnswers, number) != SendResult.QUEUED) {
                return 0;
            }
            nextProbe = NextProbe.QUEUED;
        }
        return number;
    }

    // ---- 2. The connection writes the probe, and the proofs are requested.

    /** The connection is about to write this request. Only a probe matters. */
    void onSent(Pending pending) {
        if (!leaderAnswers.equals(pending.handler)) {
            return;
        }
        long number = pending.token;
        boolean isUrgent;
        synchronized (this) {
            sentNumber = number;
            isUrgent = nextProbe == NextProbe.URGENT;
            nextProbe = NextProbe.NONE;
        }
        for (MemberConnection other : others.open()) {
            other.sendProbe(PROBE, memberAnswers, number); // a member that is too far behind with its answers gets none
        }
        if (isUrgent) {
            askForReadIndex();
        }
    }

    /** The sweep has found a get that followed this probe and is not delivered yet. */
    synchronized void onPending(long number) {
        if (number > askedNumber && rule.awaitsMembers(number)) {
            askForReadIndex();
        }
    }

    private synchronized void askForReadIndex() {
        if (leader.sendProbe(READ_INDEX, readIndexes, sentNumber) == SendResult.QUEUED) {
            askedNumber = sentNumber;
        }
    }

    // ---- 3. The answers arrive, each on the network thread of its connection.

    private final class LeaderAnswers implements ReplyHandler {
        @Override
        public void onReply(long number, DirectBuffer buffer, int offset, int length) {
            synchronized (ReadConfirmer.this) {
                boolean confirms = readAnswer(buffer, offset, length);
                rule.onLeader(number, answer.memberId(), answer.origin(), answer.raftTerm(), confirms, voters);
                announce();
            }
        }

        @Override
        public void onFailure(long number, ErrorCode code, Outcome outcome, String text) {
            onLeaderFailed(number);
        }
    }

    private final class MemberAnswers implements ReplyHandler {
        @Override
        public void onReply(long number, DirectBuffer buffer, int offset, int length) {
            synchronized (ReadConfirmer.this) {
                boolean confirms = readAnswer(buffer, offset, length);
                rule.onMember(number, answer.memberId(), answer.origin(), answer.raftTerm(), confirms);
                // A deposed leader that hangs still answers gets on its I/O threads. Its silence must show.
                if (confirms && rule.isSuperseded(answer.origin(), answer.raftTerm())) {
                    proof = Proof.LEADER;
                }
                announce();
            }
        }

        /** The other members, or the leader's read index, can still confirm the probe. */
        @Override
        public void onFailure(long number, ErrorCode code, Outcome outcome, String text) {}
    }

    private final class ReadIndexes implements ReplyHandler {
        @Override
        public void onReply(long number, DirectBuffer buffer, int offset, int length) {
            synchronized (ReadConfirmer.this) {
                if (rule.verdict(number) != Verdict.STANDS) {
                    proof = Proof.LEADER;
                }
                rule.onReadIndex(number, ReplyFields.term(buffer, offset));
                announce();
            }
        }

        @Override
        public void onFailure(long number, ErrorCode code, Outcome outcome, String text) {
            onLeaderFailed(number);
        }
    }

    /** Points {@link #answer} and {@link #voters} at the reply, and returns whether it confirms its term. */
    private boolean readAnswer(DirectBuffer buffer, int offset, int length) {
        messages.first(buffer, offset, length).decode(answer).wrapVoters(voters);
        return answer.confirms() != 0;
    }

    private synchronized void onLeaderFailed(long number) {
        rule.onFailed(number);
        announce();
    }

    private void announce() {
        if (isAwaited) {
            isAwaited = false;
            leader.releaseResultsSoon();
        }
    }

    // ---- 4. The get's result has arrived.

    /** If the verdict is open, the connection is told when to ask again. */
    synchronized Verdict verdict(long number) {
        Verdict verdict = rule.verdict(number);
        isAwaited |= verdict == Verdict.OPEN;
        return verdict;
    }

    /** The leader has confirmed a plain get that followed this probe. */
    synchronized void onPlainResult(long number) {
        proof = rule.verdict(number) == Verdict.STANDS ? Proof.MEMBERS : Proof.LEADER;
    }

    /** Whether this member's last answer has confirmed the leader's term. */
    synchronized boolean follows(MemberConnection other) {
        return rule.follows(other.identity().memberId());
    }
}
