package io.stele.client.internal.connection;

import io.stele.client.internal.Scheduler;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.request.Request;
import io.stele.protocol.SendResult;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides which of a direct {@link ConnectionSlot}'s connections a get of single keys takes. On each it is an ordinary
 * request.
 *
 * <p>A linearizable get goes to the leader, through the connection's {@link ReadConfirmer}. So does a serializable one,
 * unless another member is clearly nearer and is known to have the client's revision. While there are such gets, the
 * router regularly probes all members for their distance and revision. A quiet client sends nothing.
 */
final class ReadRouter {
    /** Also the time from the first get to the first dial, so that a program that reads once and ends pays nothing. */
    private static final long SURVEY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A member is clearly nearer with less than half of the round trip, after this allowance for waking threads. */
    private static final long NEAR_NS = TimeUnit.MICROSECONDS.toNanos(250);

    private final ConnectionSlot slot;
    private final Connector connector;
    private final ReadConnections connections;
    private final AtomicBoolean isSurveyDue = new AtomicBoolean();
    private final Runnable survey = this::survey;
    private volatile boolean isStarted;

    /** The leader's revision as of two surveys ago. A member that lacks it is behind. */
    private volatile long revisionMin;

    private volatile long nextRevisionMin;

    ReadRouter(ConnectionSlot slot, Connector connector, Scheduler scheduler) {
        this.slot = slot;
        this.connector = connector;
        connections = new ReadConnections(slot, connector, scheduler);
    }

    /** Call before the slot's new connection carries requests. */
    void onConnection(MemberConnection leader) {
        if (!leader.isEtcd() && !leader.hasConfirmer()) {
            leader.confirmReadsWith(new ReadConfirmer(leader, connections));
        }
        revisionMin = 0;
        nextRevisionMin = 0;
    }

    /** The members, their endpoints or their leader may have changed. */
    void onMemberList() {
        if (isStarted) {
            connections.update();
        }
    }

    /** Returns a {@link SendResult}. */
    int send(Request get, MemberConnection leader) {
        boolean isSerializable = get.body.isSerializable();
        if ((isSerializable || !isStarted) && !isSurveyDue.get() && isSurveyDue.compareAndSet(false, true)) {
            connector.schedule(survey, SURVEY_INTERVAL_NS);
        }
        if (!isSerializable) {
            return leader.confirmer().send(get);
        }
        long patienceNs = patienceNs(get.deadline.timeoutNs(), leader);
        MemberConnection nearest = get.attempts.isFirst() ? nearest(get, patienceNs, leader) : leader;
        boolean isSent = nearest != leader && nearest.sendNear(get, patienceNs) == SendResult.QUEUED;
        return isSent ? SendResult.QUEUED : leader.send(get);
    }

    /** How long a get may wait for a silent member: half of what the leader does not need, if it is within reach. */
    private static long patienceNs(long timeoutNs, MemberConnection leader) {
        return timeoutNs < leader.roundTripNs() ? Long.MAX_VALUE : (timeoutNs - leader.detourNs()) / 2;
    }

    private MemberConnection nearest(Request get, long patienceNs, MemberConnection leader) {
        long revision = Math.max(revisionMin, slot.timeline().revision());
        MemberConnection nearest = leader;
        for (MemberConnection other : connections.open()) {
            if (2 * other.roundTripNs() + NEAR_NS < nearest.roundTripNs()
                    && other.detourNs() < patienceNs
                    && other.revision() >= revision
                    && other.fits(get)
                    && leader.confirmer().follows(other)) {
                nearest = other;
            }
        }
        return nearest;
    }

    private void survey() {
        isStarted = slot.isDirect();
        isSurveyDue.set(false);
        connections.update();
        MemberConnection leader = slot.connection();
        if (leader != null && leader.hasConfirmer()) {
            revisionMin = nextRevisionMin;
            nextRevisionMin = leader.revision();
            leader.confirmer().probe();
        }
    }

    /** The slot is no longer direct. */
    void stop() {
        isStarted = false;
        connections.closeAll();
    }

    /** The connections close with the connector. */
    void close() {
        connections.close();
    }
}
