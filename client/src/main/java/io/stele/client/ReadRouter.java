package io.stele.client;

import io.stele.transport.codec.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the reads of single keys over the members. The reads that have gathered when a network thread gets to them
 * form one {@link ReadRound}. A read that fails there in any way is repeated as an ordinary request to the leader.
 *
 * <p>While there are reads, a <em>survey</em> regularly probes all members, also those that get no reads. A quiet
 * client sends nothing, and keeps what it has learned.
 *
 * <p>No application code runs under this object's lock.
 */
final class ReadRouter {
    /** Also the time from the first read to the first dial, so that a program that reads once and ends pays nothing. */
    private static final long SURVEY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SteleClient client;
    private final ClientContext context;
    private final Connector connector;
    private final ReadConnections connections;
    private final ReadMembers members = new ReadMembers();
    private final List<Request> linearizable = new ArrayList<>();
    private final List<Request> serializable = new ArrayList<>();

    /** The calls whose held results stand. */
    private final ArrayDeque<Request> ready = new ArrayDeque<>();

    /** The first {@link #openCount} await replies, and the others are free. */
    private final List<ReadRound> rounds = new ArrayList<>();

    private final List<Request> late = new ArrayList<>();
    private final Runnable wakeUp;
    private final Runnable sweep = this::sweep;
    private int openCount;
    private long surveyNs;
    private long surveyedRevision;
    private long sweptNs;
    private boolean isFlushDue;
    private boolean isSweeping;
    private boolean hasRead;
    private boolean isClosed;
    private volatile boolean isStarted;

    ReadRouter(SteleClient client, ClientContext context, Connector connector, ConnectionSlot slot) {
        this.client = client;
        this.context = context;
        this.connector = connector;
        Runnable flush = this::flush;
        wakeUp = () -> connector.execute(flush);
        connections = new ReadConnections(slot, this, connector, context.scheduler);
    }

    /** Returns false if the read has to be an ordinary request. */
    boolean offer(Request request) {
        boolean isTaken;
        synchronized (this) {
            if (!hasRead) {
                hasRead = true;
                connector.schedule(this::start, SURVEY_INTERVAL_NS);
            }
            isTaken = !isClosed && members.canServe(request.isSerializable);
            if (isTaken) {
                (request.isSerializable ? serializable : linearizable).add(request);
            }
            if (isFlushDue || (!isTaken && !isSurveyDue(request.startNs))) {
                return isTaken;
            }
            isFlushDue = true;
        }
        connector.wake(wakeUp);
        return isTaken;
    }

    private void start() {
        synchronized (this) {
            members.startAt(context.scheduler.random(0, Integer.MAX_VALUE));
        }
        isStarted = true;
        connections.update();
    }

    /** The slot has a new connection, which is or will be the leader's. */
    synchronized void onConnection(MemberConnection connection) {
        members.leader(connection.supportsProbes() ? memberOf(connection) : null);
        surveyedRevision = 0;
    }

    /** The members, their endpoints or their leader may have changed. */
    void onMemberList() {
        if (isStarted) {
            connections.update();
            survey();
        }
    }

    synchronized void add(MemberConnection connection) {
        members.add(memberOf(connection));
        survey();
    }

    synchronized void remove(MemberConnection connection) {
        members.remove(connection);
    }

    private static ReadMember memberOf(MemberConnection connection) {
        return new ReadMember(connection, connection.identity().memberId());
    }

    /** Hands all calls back to the dispatcher. The connections close with the connector. */
    void close() {
        connections.close();
        synchronized (this) {
            isClosed = true;
            flush();
            rounds.forEach(ReadRound::repeatAll);
        }
    }

    private synchronized void flush() {
        isFlushDue = false;
        if (isSurveyDue(nanoTime())) {
            survey(); // first, so that it does not measure the reads
        }
        send(linearizable, false);
        send(serializable, true);
    }

    private void send(List<Request> requests, boolean isSerializable) {
        if (requests.isEmpty()) {
            return;
        }
        if (!isClosed && members.canServe(isSerializable)) {
            openRound().read(requests, isSerializable);
        } else {
            requests.forEach(this::repeat);
        }
        requests.clear();
    }

    private boolean isSurveyDue(long nowNs) {
        return canSurvey() && nowNs - surveyNs >= SURVEY_INTERVAL_NS;
    }

    private boolean canSurvey() {
        return !isClosed && members.leader() != null && members.all().size() > 1;
    }

    private synchronized void survey() {
        surveyNs = nanoTime();
        if (canSurvey()) {
            openRound().survey();
        }
    }

    private ReadRound openRound() {
        if (!isSweeping) {
            scheduleSweep(nanoTime());
        }
        if (openCount == rounds.size()) {
            rounds.add(new ReadRound(this, members));
        }
        ReadRound round = rounds.get(openCount);
        round.place = openCount++;
        return round;
    }

    private void scheduleSweep(long nowNs) {
        isSweeping = true;
        sweptNs = nowNs;
        connector.schedule(sweep, MemberConnection.SWEEP_INTERVAL_NS);
    }

    private void sweep() {
        List<Request> timedOut;
        synchronized (this) {
            long nowNs = nanoTime();
            for (int i = 0; i < openCount; i++) {
                rounds.get(i).onPause(nowNs - sweptNs - MemberConnection.SWEEP_INTERVAL_NS);
                // Repeating a read is cheaper than a failover, so it happens sooner.
                rounds.get(i).expire(nowNs, context.answerTimeoutNs / 4, late);
            }
            isSweeping = false;
            if (openCount > 0) {
                scheduleSweep(nowNs);
            }
            if (late.isEmpty()) {
                return;
            }
            timedOut = List.copyOf(late);
            late.clear();
        }
        timedOut.forEach(request -> request.fail(ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, Request.TIMED_OUT));
    }

    /** Call without the lock. */
    void deliverReady() {
        for (Request request = pollReady(); request != null; request = pollReady()) {
            request.deliverFrames();
        }
    }

    private synchronized Request pollReady() {
        return ready.poll();
    }

    // ---- for rounds, under the lock

    long nanoTime() {
        return context.scheduler.nanoTime();
    }

    /** A member is fit for serializable reads if it has all that the client and the previous survey have seen. */
    long expectedRevision() {
        return Math.max(surveyedRevision, client.timeline().revision());
    }

    void onSurveyed(long leadersRevision) {
        surveyedRevision = leadersRevision;
    }

    void onReady(Request request) {
        ready.add(request);
    }

    void repeat(Request request) {
        client.dispatcher.repeatOnLeader(request);
    }

    void recycle(ReadRound round) {
        rounds.get(--openCount).place = round.place;
        Collections.swap(rounds, round.place, openCount);
    }
}
