package io.stele.client.internal.connection;

import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.connection.ConnectionRoles.Role;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.settings.Endpoint;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The connections that a {@link ConnectionSlot} is opening. A slow one is never begun again. If the client cannot wait
 * for it, another endpoint is dialled beside it. The first to open wins, and the others are given up, before their
 * members spend a handshake on them. Guarded by the slot's lock.
 */
public final class Dials {
    private static final RandomBackoff BACKOFF =
            new RandomBackoff(TimeUnit.MILLISECONDS.toNanos(20), TimeUnit.SECONDS.toNanos(1));

    private final Connections connections;
    private final ClientCore client;
    private final ConnectionSlot slot;
    private final Scheduler scheduler;
    private final ConnectionRoles roles;
    private int turn;
    private int failureCount;

    Dials(Connections connections, ConnectionSlot slot, ConnectionRoles roles, int index) {
        this.connections = connections;
        client = connections.client;
        this.slot = slot;
        this.roles = roles;
        scheduler = client.settings.scheduler;
        turn = index;
    }

    /** The delay after so many failures in a row: hardly any until every endpoint has failed once, then a backoff. */
    public static long delayNs(int failureCount, int endpointCount, Scheduler scheduler) {
        int rounds = failureCount / endpointCount;
        return rounds == 0 ? scheduler.random(0, BACKOFF.firstNs()) : BACKOFF.delayNs(rounds - 1, scheduler);
    }

    /** Dials the best endpoint that is not being dialled yet. */
    void dialNext() {
        List<Endpoint> dialled = roles.with(Role.DIALLING).stream()
                .map(MemberConnection::endpoint)
                .toList();
        Endpoint next = connections.endpoints.next(turn++, slot.isDirect(), dialled, scheduler.nanoTime());
        if (next != null) {
            start(next);
        }
    }

    /** Dials this endpoint, unless that is under way. Any other dial is given up. */
    void dialOnly(Endpoint endpoint) {
        for (MemberConnection other : roles.with(Role.DIALLING)) {
            if (!other.endpoint().equals(endpoint)) {
                giveUp(other);
            }
        }
        if (roles.with(Role.DIALLING).isEmpty()) {
            start(endpoint);
        }
    }

    private void start(Endpoint endpoint) {
        MemberConnection connection = new MemberConnection(connections, slot, endpoint);
        roles.assign(connection, Role.DIALLING);
        connections.dial(connection);
        if (client.settings.isCluster()) {
            client.schedule(() -> check(connection), limitNs());
        }
    }

    /** How long a dial stays the only one. A request with a short timeout needs the rest of it for another member. */
    private long limitNs() {
        long patienceNs = client.settings.patienceNs(client.settings.requestTimeoutNs);
        return Math.min(connections.silenceLimitNs(), Math.max(patienceNs, RequestTimeouts.SWEEP_INTERVAL_NS));
    }

    /** A paused server accepts connections but never responds. So does, for a while, one with many handshakes to do. */
    private void check(MemberConnection slow) {
        synchronized (slot) {
            if (roles.of(slow) != Role.DIALLING || client.dispatcher.isClosed) {
                return;
            }
            long nowNs = scheduler.nanoTime();
            long limitNs = limitNs();
            long leftNs = limitNs - (nowNs - slow.progressNs());
            // A host that accepts is more often busy than paused, and so are the others. It gets twice the time, and
            // once it has answered, no request is reason enough for a second dial. Keep-alives are none either while
            // their leases have more time left than has passed, since a whole fleet would dial again for them.
            long stalledNs = slow.isAnswering() ? 0 : (nowNs - slow.progressNs()) / (slow.isAccepted() ? 2 : 1);
            boolean countsRenewals = connections.anyLeaseEndsWithin(nowNs - slow.progressNs());
            if (leftNs > 0 || !slot.needsConnectionSoon(stalledNs, countsRenewals, nowNs)) {
                client.schedule(() -> check(slow), leftNs > 0 ? leftNs : limitNs);
                return;
            }
            connections.endpoints.failed(slow.endpoint(), slow.address(), nowNs);
            dialNext();
        }
    }

    /** A connection has opened. Its dial ends with the others, which does not close it. */
    void onSuccess() {
        roles.with(Role.DIALLING).forEach(this::giveUp);
        failureCount = 0;
    }

    private void giveUp(MemberConnection dialled) {
        roles.assign(dialled, Role.NONE);
        dialled.giveUpDial();
    }

    /** Returns the number of failures in a row. */
    int countFailure() {
        return ++failureCount;
    }
}
