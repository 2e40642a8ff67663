package io.stele.client.internal.connection;

import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.codec.RequestWriter;
import io.stele.client.internal.request.CapacityQueue;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Sweeps the pending requests of one connection, for as long as there are any. It fails those that are overdue, and
 * tells the connection's owner of late ones, of their number and of a {@link Silence}. Used only by the connection's
 * network thread.
 */
final class RequestTimeouts implements ReplyHandler {
    static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    static final DirectBuffer PING = new HeapBuffer(new RequestWriter().ping());

    private final MemberConnection connection;
    private final PendingRequests pendings;
    private final Silence silence;
    private final Scheduler scheduler;
    private final long timeoutNs;
    private final ClientSettings settings;
    private final Traffic traffic;
    private final Runnable sweep = this::sweep;
    private boolean isSweeping;
    private long sweptNs;

    /** Whether the last sweep was put off, because this process had been paused. */
    private boolean hasWaited;

    /** Whether a write has succeeded since the last sweep. */
    private boolean hasWritten;

    /** The application's new requests since the last sweep, without retries and keep-alives. */
    private int requestCount;

    /** Of the requests and replies since the last sweep. */
    private long byteCount;

    RequestTimeouts(
            MemberConnection connection,
            PendingRequests pendings,
            Silence silence,
            ClientSettings settings,
            Traffic traffic) {
        this.traffic = traffic;
        this.connection = connection;
        this.pendings = pendings;
        this.silence = silence;
        scheduler = settings.scheduler;
        timeoutNs = settings.requestTimeoutNs;
        this.settings = settings;
    }

    void onSent(Pending pending, long nowNs) {
        byteCount += pending.length;
        pending.deadlineNs = pending.handler instanceof Request call ? call.deadline.atNs() : nowNs + timeoutNs;
        if (pending.handler instanceof Request call
                ? call.attempts.isFirst() && !call.is(Request.Trait.PRIORITY)
                : pending.isWrite() || pending.kind == Pending.Kind.READ) {
            requestCount++;
        }
        if (pendings.sentCount() == 1) {
            silence.onHeard(nowNs);
        }
        if (!isSweeping) {
            isSweeping = true;
            sweptNs = nowNs;
            connection.schedule(sweep, SWEEP_INTERVAL_NS);
        }
    }

    void onReceived(int length) {
        byteCount += length;
    }

    void onWritten() {
        hasWritten = true;
    }

    /** A part of the reply has arrived. */
    void restart(Pending pending) {
        pending.deadlineNs = scheduler.nanoTime()
                + (pending.handler instanceof Request call && call.deadline.isOwn()
                        ? call.deadline.timeoutNs()
                        : timeoutNs);
    }

    long nextSweepNs() {
        return sweptNs + SWEEP_INTERVAL_NS;
    }

    private void sweep() {
        long nowNs = scheduler.nanoTime();
        boolean wasPaused = nowNs - sweptNs > 4 * SWEEP_INTERVAL_NS;
        sweptNs = nowNs;
        if (wasPaused) {
            silence.onResumed(nowNs);
        }
        hasWaited = wasPaused && !hasWaited;
        if (!hasWaited) { // otherwise replies may be waiting unread in the socket
            if (hasWritten && connection.isEtcd()) {
                hasWritten = false;
                restartHeld(nowNs);
            }
            check(nowNs);
        }

        connection.owner().onRequests(requestCount, nowNs);
        requestCount = 0;
        traffic.add(byteCount, nowNs);
        byteCount = 0;

        isSweeping = pendings.sentCount() > 0;
        if (isSweeping) {
            connection.schedule(sweep, SWEEP_INTERVAL_NS);
        } else if (!connection.isWritable()) {
            connection.close(); // the expired request is still unsent, and blocks all later ones
        }
    }

    private void check(long nowNs) {
        boolean isDead = false;
        long patienceNs = Long.MAX_VALUE;
        long requestBytes = 0;
        boolean hasReported = false;
        List<Pending> used = pendings.used();
        for (int i = 0; i < used.size(); i++) {
            Pending pending = used.get(i);
            if (pending.isSent) {
                patienceNs = Math.min(patienceNs, pending.patienceNs);
                if (pending.needsVerdict) {
                    connection.confirmer().onPending(pending.probeNumber);
                }
                requestBytes += pending.length;
                hasReported = hasReported || reportIfLate(pending, nowNs);
                isDead |= expire(pending, nowNs);
            }
        }

        ConnectionOwner owner = connection.owner();
        if (owner.watchesSilence()) {
            if (pendings.sentCount() > 0) {
                checkSilence(owner, nowNs, patienceNs);
            }
        } else if (!connection.isRetired() && isDead) {
            owner.leave(connection); // the host may be gone, and TCP would retransmit for 15 minutes
        } else if (!connection.isRetired()
                && pendings.hasRequests()
                && pendings.sentCount() > 0
                && silence.isSuspect(nowNs)) {
            connection.sendReserved(PING, this); // unless one is pending
            if (silence.becomesUnanswered(nowNs, requestBytes)) {
                owner.onUnanswered(connection);
            }
        }
    }

    /**
     * Returns whether the request has waited for longer than its patience, since it began or its last chunk arrived.
     */
    boolean reportIfLate(Pending pending, long nowNs) {
        long ownNs = pending.handler instanceof Request call ? call.deadline.timeoutNs() : timeoutNs;
        long startNs = pending.deadlineNs - ownNs;
        boolean isLate = (pending.isWrite() || pending.kind == Pending.Kind.READ)
                && nowNs - startNs > settings.patienceNs(ownNs);
        if (isLate) {
            connection.owner().onLate(connection, startNs, settings.patienceNs(ownNs));
        }
        return isLate;
    }

    /** The reply to a ping. */
    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        silence.onPong(scheduler.nanoTime());
    }

    /** A refusal has crossed the connection too. */
    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        if (code != ErrorCode.DEADLINE_EXCEEDED) {
            silence.onPong(scheduler.nanoTime());
        }
    }

    /**
     * Fails the request if it is overdue. Returns whether it did, and the server has sent nothing since it was asked.
     */
    private boolean expire(Pending pending, long nowNs) {
        // A probe may wait behind long replies, as do the gets that depend on it.
        boolean mayExpire = !pending.isProbe() || nowNs - silence.heardNs() > timeoutNs;
        if (!mayExpire || pending.deadlineNs - nowNs >= 0 || detachCall(pending)) {
            return false;
        }
        boolean isDead = !connection.isHeld(pending) && silence.heardNs() - pending.sentNs <= 0;
        connection.fail(pending, ErrorCode.DEADLINE_EXCEEDED, Request.TIMED_OUT);
        return isDead;
    }

    /** As in the {@link CapacityQueue}, the client's timeout does not run while a request waits and others succeed. */
    private void restartHeld(long nowNs) {
        for (Pending pending : pendings.used()) {
            if (pending.isSent
                    && pending.handler instanceof Request call
                    && !call.deadline.isOwn()
                    && connection.isHeld(pending)) {
                call.deadline.onProgress(nowNs);
                pending.deadlineNs = call.deadline.atNs();
            }
        }
    }

    /**
     * Fails an overdue call that has a timeout of its own. That timeout says nothing about the server's health, so the
     * request stays pending until the client's timeout. One that is held must not be sent any more, and one whose
     * result waits for a verdict has been answered.
     */
    private boolean detachCall(Pending pending) {
        if (!(pending.handler instanceof Request call)
                || !call.deadline.isOwn()
                || connection.isHeld(pending)
                || pending.resultLength > 0) {
            return false;
        }
        pending.handler = ClientCore.IGNORE_REPLY;
        pending.deadlineNs = pending.sentNs + timeoutNs;

        call.onFailure(
                0,
                ErrorCode.DEADLINE_EXCEEDED,
                call.body.isWrite() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                Request.TIMED_OUT);
        return true;
    }

    private void checkSilence(ConnectionOwner owner, long nowNs, long patienceNs) {
        boolean mayWait = silence.isSuspect(nowNs)
                && silence.durationNs(nowNs) <= settings.patienceNs(timeoutNs)
                && owner.isPatientWith(connection);
        if (mayWait || !silence.isTooLong(nowNs, patienceNs)) {
            if (silence.isSuspect(nowNs)) {
                owner.onSuspect(connection);
            }
        } else if (connection.isRetired()) {
            connection.abandon(); // a retired connection gets no leader lookup
        } else {
            owner.onSilent(connection);
        }
    }
}
