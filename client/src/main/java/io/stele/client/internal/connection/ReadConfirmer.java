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
 * the socket. At that moment the other members are probed too. The connection holds a result back until it stands.
 *
 * <p>The leader can confirm too, by its heartbeats. It is asked to, by a request without data, when the connection's
 * sweep finds a get unconfirmed after a round trip, or at once if the get's timeout leaves no time for that. Whichever
 * of the two came first last time is used next: while that is the leader, gets are plain linearizable requests, and the
 * probes only compete with them.
 */
final class ReadConfirmer implements ReplyHandler {
    private static final DirectBuffer PROBE = new HeapBuffer(new RequestWriter().probe());

    /** No lease has the ID 0. The leader answers after a read index, and the user needs no permission on any key. */
    private static final DirectBuffer READ_INDEX = new HeapBuffer(new RequestWriter().leaseTimeToLive(0, false));

    /** A get may wait for probes for this part of its timeout, which is extended by that wait. */
    private static final int DETOUR_DIVISOR = 4;

    private final MemberConnection leader;
    private final ReadConnections others;
    private final ReadConfirmation rule = new ReadConfirmation();
    private final ReplyHandler readIndex = new ReadIndexHandler();
    private final MessageSequence messages = new MessageSequence();
    private final ProbeReplyDecoder answer = new ProbeReplyDecoder();
    private final HeapBuffer voters = new HeapBuffer(new byte[0]);

    // The number of the last probe that was queued, that was written, and that a request to the leader has followed:
    private long queuedNumber;
    private long sentNumber;
    private long askedNumber;

    /** Whether a request to the leader has to follow the queued probe at once. */
    private boolean isUrgent;

    private boolean prefersLeader;

    /** Whether the connection holds a result that has no verdict yet. */
    private boolean isAwaited;

    ReadConfirmer(MemberConnection leader, ReadConnections others) {
        this.leader = leader;
        this.others = others;
    }

    // ---- any thread

    /** Returns a {@link SendResult}. */
    int send(Request get) {
        long number;
        boolean isHeld;
        synchronized (this) {
            number = probe();
            isHeld = number != 0 && !prefersLeader && rule.hasConfirmed();
            isUrgent |= isHeld && get.deadline.timeoutNs() / DETOUR_DIVISOR < leader.detourNs();
        }
        return leader.sendBehindProbe(get, number, isHeld);
    }

    /** Returns the number of a probe that has not been written yet; 0 if none can be sent. */
    synchronized long probe() {
        if (queuedNumber == sentNumber) {
            if (others.open().length == 0 || leader.sendProbe(PROBE, this, sentNumber + 1) != SendResult.QUEUED) {
                return 0;
            }
            queuedNumber++;
        }
        return queuedNumber;
    }

    /** Whether this member's last answer has confirmed the leader's term. */
    synchronized boolean follows(MemberConnection other) {
        return rule.follows(other.identity().memberId());
    }

    /** The token is the probe's number. For the other members, it is negative. */
    @Override
    public synchronized void onReply(long token, DirectBuffer buffer, int offset, int length) {
        messages.first(buffer, offset, length).decode(answer).wrapVoters(voters);
        boolean confirms = answer.confirms() != 0;
        if (token > 0) {
            rule.onLeader(token, answer.memberId(), answer.origin(), answer.raftTerm(), confirms, voters);
        } else {
            rule.onMember(-token, answer.memberId(), answer.origin(), answer.raftTerm(), confirms);
            // A deposed leader that hangs still answers gets on its I/O threads. Its silence must show.
            prefersLeader |= confirms && rule.isSuperseded(answer.origin(), answer.raftTerm());
        }
        announce();
    }

    @Override
    public synchronized void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        if (token > 0) {
            rule.onFailed(token);
            announce();
        }
    }

    private void announce() {
        if (isAwaited) {
            isAwaited = false;
            leader.releaseResultsSoon();
        }
    }

    // ---- the connection's network thread

    /** The connection is about to write the probe with this number. */
    void onSent(long token) {
        boolean mustAsk;
        synchronized (this) {
            sentNumber = token;
            mustAsk = isUrgent;
            isUrgent = false;
        }
        for (MemberConnection other : others.open()) {
            other.sendProbe(PROBE, this, -token); // a member that is too far behind with its answers gets none
        }
        if (mustAsk) {
            askLeader();
        }
    }

    /** The verdict on a result that has arrived. If it is open, the connection is told when to ask again. */
    synchronized Verdict verdict(long number) {
        Verdict verdict = rule.verdict(number);
        isAwaited |= verdict == Verdict.OPEN;
        return verdict;
    }

    /** The leader has confirmed a plain get that followed this probe. */
    synchronized void onPlainResult(long number) {
        prefersLeader = rule.verdict(number) != Verdict.STANDS;
    }

    /** The sweep has found a get that followed this probe and is not delivered yet. */
    synchronized void onPending(long number) {
        if (number > askedNumber && rule.awaitsMembers(number)) {
            askLeader();
        }
    }

    private synchronized void askLeader() {
        if (leader.sendProbe(READ_INDEX, readIndex, sentNumber) == SendResult.QUEUED) {
            askedNumber = sentNumber;
        }
    }

    private final class ReadIndexHandler implements ReplyHandler {
        @Override
        public void onReply(long number, DirectBuffer buffer, int offset, int length) {
            synchronized (ReadConfirmer.this) {
                prefersLeader |= rule.verdict(number) != Verdict.STANDS;
                rule.onReadIndex(number, ReplyFields.term(buffer, offset));
                announce();
            }
        }

        @Override
        public void onFailure(long number, ErrorCode code, Outcome outcome, String text) {
            ReadConfirmer.this.onFailure(number, code, outcome, text);
        }
    }
}
