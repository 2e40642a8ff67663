package io.stele.client.internal.connection;

import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.settings.Endpoint;
import java.util.concurrent.TimeUnit;

/**
 * Takes a client's requests and watches back to its home member, so that a fleet spreads again over members that have
 * returned or were added. While anything is away, it dials that member now and then. Nothing moves before the member
 * has answered a linearizable read.
 */
public final class Homing implements ConnectionOwner {
    /** Going home is never urgent, and must not compete with the handshakes of clients that have no member yet. */
    private static final RandomBackoff INTERVAL =
            new RandomBackoff(TimeUnit.MINUTES.toNanos(1), TimeUnit.MINUTES.toNanos(1));

    private final Connections connections;
    private final ClientCore client;
    private final ConnectionSlot[] slots;
    private final Scheduler scheduler;

    /** Whether an attempt is scheduled or under way. */
    private boolean isActive;

    Homing(Connections connections, ConnectionSlot[] slots) {
        this.connections = connections;
        client = connections.client;
        this.slots = slots;
        scheduler = client.settings.scheduler;
    }

    /** Call when a connection or the members may have changed. */
    public void check() {
        if (!isAway()) {
            return;
        }
        synchronized (this) {
            if (!isActive) {
                isActive = true;
                client.schedule(this::dial, INTERVAL.delayNs(0, scheduler));
            }
        }
    }

    private boolean isAway() {
        if (!client.settings.isCluster() || client.isForStreams() || client.dispatcher.isClosed) {
            return false;
        }
        for (ConnectionSlot slot : slots) {
            if (slot.isAway()) {
                return true;
            }
        }
        return connections.watches().isAway();
    }

    private void dial() {
        Endpoint home = connections.endpoints.home();
        boolean isAway = isAway();
        synchronized (this) {
            isActive = isAway;
        }
        if (isAway) {
            connections.dial(new MemberConnection(connections, this, home));
        }
    }

    @Override
    public void opened(MemberConnection opened) {
        if (client.timeline().isCurrent(opened.identity())) {
            new QuorumCheck(client, opened, false, () -> moveTo(opened)).start();
        } else {
            opened.close();
        }
    }

    private void moveTo(MemberConnection home) {
        if (client.timeline().isCurrent(home.identity())) { // it may have named its timeline only now
            connections.endpoints.connected(
                    home.endpoint(), home.address(), home.identity().memberId());
            connections.watches().moveTo(home.endpoint());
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
