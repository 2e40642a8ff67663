package io.stele.client;

import io.stele.transport.HeapBuffer;
import io.stele.transport.ReplySplitter;
import io.stele.transport.SendResult;
import io.stele.transport.codec.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The reads that leave together for one member, and the probes that confirm them. Serializable reads need no probes,
 * and a survey has no reads.
 *
 * <p>The round, and not the call, is the handler of each request. So a call sees nothing but a whole result that
 * stands, and can be repeated elsewhere while its first reply is still due. A read's token is its index, and a probe's
 * is the complement of its index. The state is guarded by the router's lock.
 */
final class ReadRound implements ReplyHandler {
    private static final DirectBuffer PROBE = new HeapBuffer(new RequestWriter().probe());

    private final ReadRouter router;
    private final ReadMembers members;
    private final Probes probes;
    private final ReadFlags flags = new ReadFlags();

    /** An element is null once its call has left the round. */
    private final List<Request> reads = new ArrayList<>();

    /** The index in the router's list of rounds. */
    int place;

    /** Null in a survey. */
    private ReadMember reader;

    private int dueCount;
    private int dueReadCount;
    private long expectedRevision;
    private long sentNs;
    private long heardNs;
    private boolean hasHeard;
    private boolean isConfirmed;
    private boolean isOverdue;

    ReadRound(ReadRouter router, ReadMembers members) {
        this.router = router;
        this.members = members;
        probes = new Probes(members);
    }

    /** Sends reads of one kind. All have begun by now, so the probes are sent after they began. */
    void read(List<Request> requests, boolean isSerializable) {
        reader = members.chooseReader(isSerializable, requests.size());
        if (!isSerializable) {
            members.chooseProbed(reader, probes.probed);
        }
        isConfirmed = isSerializable;
        boolean isProbed = sendProbes();
        for (int i = 0; i < requests.size(); i++) {
            reads.add(requests.get(i));
            if (!isProbed || !send(requests.get(i), i)) {
                repeat(i);
            }
        }
        endIfDone();
    }

    /** Probes all members, except the unhealthy ones that still owe an answer. */
    void survey() {
        probes.probed.add(members.leader());
        for (int i = 0; i < members.all().size(); i++) {
            ReadMember member = members.all().get(i);
            if (member != members.leader() && (member.isHealthy() || member.dueProbeCount == 0)) {
                probes.probed.add(member);
            }
        }
        sendProbes();
        endIfDone();
    }

    private boolean sendProbes() {
        sentNs = router.nanoTime();
        heardNs = sentNs;
        hasHeard = false;
        isOverdue = false;
        expectedRevision = router.expectedRevision();
        probes.begin();
        for (int i = 0; i < probes.probed.size(); i++) {
            ReadMember member = probes.probed.get(i);
            if (member.connection.sendProbe(PROBE, this, ~i) == SendResult.QUEUED) {
                member.dueProbeCount++;
                dueCount++;
            } else {
                probes.onEnded(i);
            }
        }
        return dueCount == probes.probed.size();
    }

    private boolean send(Request request, int index) {
        request.identity = reader.connection.identity();
        if (request.frame.capacity() > request.identity.frameLengthMax()) {
            return false;
        }
        if (!request.isSerializable) {
            flags.confirmedByClient(request.frame, true);
        }
        if (reader.connection.send(request, this, index) != SendResult.QUEUED) {
            return false;
        }
        reader.dueReadCount++;
        dueCount++;
        dueReadCount++;
        return true;
    }

    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        Request answered = null;
        synchronized (router) {
            hasHeard = true;
            if (token < 0) {
                probes.onReply((int) ~token, buffer, offset, length);
                probes.probed.get((int) ~token).onRoundTrip(router.nanoTime() - sentNs);
                onProbeEnded((int) ~token);
            } else {
                answered = onResult((int) token, buffer, offset, length);
            }
            endIfDone();
        }
        if (answered != null) {
            answered.onReply(0, buffer, offset, length);
        } else {
            router.deliverReady();
        }
    }

    /** Returns the call if this frame is its whole result, and stands. */
    private Request onResult(int index, DirectBuffer buffer, int offset, int length) {
        boolean isLast = !ReplySplitter.isPartial(buffer, offset);
        if (dueReadCount == reads.size()) {
            reader.onRoundTrip(router.nanoTime() - sentNs);
        }
        if (isLast) {
            onReadEnded();
        }
        Request request = reads.get(index);
        if (request == null) {
            return null;
        }
        reader.onServed();
        if (request.isTooOld(buffer, offset)) {
            reader.onBehind();
            repeat(index);
        } else if (isLast && isConfirmed && !request.hasFrames()) {
            return take(index);
        } else if (!request.hold(buffer, offset, length)) {
            repeat(index);
        } else if (isLast && isConfirmed) {
            router.onReady(take(index));
        }
        return null;
    }

    /** An error may come from an old state too, so the leader has to give it again. */
    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        synchronized (router) {
            if (token < 0) {
                probes.onEnded((int) ~token);
                onProbeEnded((int) ~token);
            } else {
                if (MemberConnection.isDefinite(code)) {
                    reader.onBehind();
                } else {
                    reader.onFailed(router.nanoTime());
                }
                onReadEnded();
                repeat((int) token);
            }
            endIfDone();
        }
        router.deliverReady();
    }

    private void onReadEnded() {
        reader.dueReadCount--;
        dueReadCount--;
        dueCount--;
    }

    private void onProbeEnded(int index) {
        probes.probed.get(index).dueProbeCount--;
        dueCount--;
        if (!probes.isComplete() || isOverdue) {
            return;
        }
        rateMembers(router.nanoTime());
        isConfirmed = reader != null && probes.confirm(reader);
        for (int i = 0; i < reads.size(); i++) {
            if (!isConfirmed) {
                repeat(i);
            } else if (reads.get(i) != null && reads.get(i).hasAllFrames()) {
                router.onReady(take(i));
            }
        }
    }

    private void rateMembers(long nowNs) {
        probes.rateMembers(expectedRevision, nowNs);
        if (reader == null) {
            router.onSurveyed(probes.leadersRevision());
        }
    }

    /** Moves the calls that have timed out to {@code late}, and repeats the others if the round has stalled. */
    void expire(long nowNs, long patienceNs, List<Request> late) {
        if (isOverdue) {
            return;
        }
        for (int i = 0; i < reads.size(); i++) {
            if (reads.get(i) != null && nowNs - reads.get(i).deadlineNs > 0) {
                late.add(take(i));
            }
        }
        heardNs = hasHeard ? nowNs : heardNs;
        hasHeard = false;
        isOverdue = nowNs - heardNs > patienceNs + 2 * longestRoundTripNs();
        if (isOverdue) {
            if (!probes.isComplete()) {
                rateMembers(nowNs);
            }
            if (dueReadCount > 0) {
                reader.onFailed(nowNs);
            }
            repeatAll();
        }
    }

    /** This process was paused, which says nothing about the members. */
    void onPause(long durationNs) {
        heardNs += durationNs;
    }

    private long longestRoundTripNs() {
        long longestNs = reader == null ? 0 : reader.roundTripNs();
        for (int i = 0; i < probes.probed.size(); i++) {
            longestNs = Math.max(longestNs, probes.probed.get(i).roundTripNs());
        }
        return longestNs;
    }

    void repeatAll() {
        for (int i = 0; i < reads.size(); i++) {
            repeat(i);
        }
    }

    private void repeat(int index) {
        Request request = take(index);
        if (request != null) {
            if (!request.isSerializable) {
                flags.confirmedByClient(request.frame, false);
            }
            router.repeat(request);
        }
    }

    private Request take(int index) {
        return reads.set(index, null);
    }

    private void endIfDone() {
        if (dueCount == 0) {
            reads.clear();
            probes.probed.clear();
            reader = null;
            router.recycle(this);
        }
    }
}
