package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.ErrorCode;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Takes a client's requests and watches back to its home member, so that a fleet spreads again over members that have
 * returned or were added. While anything is away, it dials that member now and then. Nothing moves before the member
 * has answered a linearizable read.
 */
final class Homing implements ConnectionOwner, ReplyHandler {
    private static final RandomBackoff BACKOFF =
            new RandomBackoff(TimeUnit.SECONDS.toNanos(20), TimeUnit.MINUTES.toNanos(1));

    private final SteleClient client;
    private final ConnectionSlot[] slots;
    private final Scheduler scheduler;

    /** Whether an attempt is scheduled or under way. */
    private boolean isActive;

    private int attemptCount;
    private long attemptNs;
    private volatile MemberConnection candidate;

    Homing(SteleClient client, ConnectionSlot[] slots) {
        this.client = client;
        this.slots = slots;
        scheduler = client.context.scheduler;
    }

    /** Call when a connection or the members may have changed. */
    void check() {
        if (!isAway()) {
            return;
        }
        synchronized (this) {
            if (!isActive) {
                isActive = true;
                // A member that the client keeps leaving is not tried more often for having answered.
                attemptCount = scheduler.nanoTime() - attemptNs > 2 * BACKOFF.lastNs() ? 0 : attemptCount;
                client.schedule(this::dial, BACKOFF.delayNs(attemptCount++, scheduler));
            }
        }
    }

    private boolean isAway() {
        if (!client.context.isCluster() || client.isForStreams() || client.dispatcher.isClosed) {
            return false;
        }
        for (ConnectionSlot slot : slots) {
            if (slot.isAway()) {
                return true;
            }
        }
        return client.watch().isAway();
    }

    private void dial() {
        Endpoint home = client.endpoints.home();
        boolean isAway = isAway();
        synchronized (this) {
            attemptNs = scheduler.nanoTime();
            isActive = isAway;
        }
        if (isAway) {
            candidate = new MemberConnection(client, this, home);
            client.dial(candidate);
        }
    }

    @Override
    public void opened(MemberConnection opened) {
        if (!client.timeline().isCurrent(opened.identity().clusterId())
                || opened.sendReserved(new HeapBuffer(client.writer().memberList(true)), this) < 0) {
            opened.close();
        }
    }

    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        MemberConnection home = candidate;
        ReplyReader reader = new ReplyReader(client.headers);
        if (reader.leaderId(reader.begin(home.identity(), buffer, offset, length)) != 0) {
            client.endpoints.connected(
                    home.endpoint(), home.address(), home.identity().memberId());
            client.watch().moveTo(home.endpoint());
            for (ConnectionSlot slot : slots) {
                if (slot.adopt(home)) {
                    endAttempt();
                    return;
                }
            }
        }
        home.close();
    }

    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        candidate.close();
    }

    @Override
    public void closed(MemberConnection closed, String text) {
        endAttempt();
    }

    @Override
    public void onServerStopping(MemberConnection stopping) {
        stopping.close();
    }

    @Override
    public void leave(MemberConnection silent) {
        silent.close();
    }

    private void endAttempt() {
        synchronized (this) {
            isActive = false;
        }
        check();
    }
}
