package io.stele.client.internal.connection;

import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.connection.ConnectionRoles.Role;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.dial.Endpoints;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.request.Timeline;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one of the client's connections for requests open, and chooses its member.
 *
 * <p>In cluster mode, a light client stays at its home member, which forwards what it must. It leaves only a member
 * that is lost or silent, or that makes requests late. A busy client is <em>direct</em>: it follows the leader, and
 * keeps its earlier connection as a spare. {@link ConnectionRoles} has the states of the connections.
 */
public final class ConnectionSlot implements ConnectionOwner {
    /** How long a stopping server has to name the new leader, before any other endpoint is dialled. */
    private static final long SHUTDOWN_LOOKUP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Between attempts to reach the leader. */
    private static final RandomBackoff UNREACHABLE =
            new RandomBackoff(TimeUnit.MILLISECONDS.toNanos(500), TimeUnit.SECONDS.toNanos(4));

    /**
     * The keep-alive of cluster mode. It lists the members, which change, and keeps a NAT from forgetting the client.
     */
    private static final RandomBackoff REFRESH =
            new RandomBackoff(TimeUnit.SECONDS.toNanos(45), TimeUnit.SECONDS.toNanos(45));

    private final Connections connections;
    private final ClientCore client;
    private final ClientSettings settings;
    private final Endpoints endpoints;
    private final ConnectionRoles roles = new ConnectionRoles();
    private final Dials dials;
    private final LeaderLookups lookups;
    private final Activity activity;
    private final Lateness lateness;

    /** Null if all reads use this slot's own connection. */
    private final @Nullable ReadRouter reads;

    private boolean hasConnected;
    private boolean isClosed;
    private volatile boolean isDirect;
    private volatile long termSeen;

    /** Whether another leader lookup is scheduled, because this connection is not to the leader. */
    private boolean isFollowing;

    private int followCount;

    /** The healthy connection that the current one has replaced, whose writes must not be overtaken; or null. */
    private volatile @Nullable MemberConnection previous;

    ConnectionSlot(Connections connections, Connector connector, int index) {
        this.connections = connections;
        client = connections.client;
        settings = client.settings;
        endpoints = connections.endpoints;
        dials = new Dials(connections, this, roles, index);
        lookups = new LeaderLookups(connections, this);
        activity = new Activity(nanoTime());
        lateness = new Lateness(nanoTime());
        isDirect = settings.isCluster() && settings.alwaysFollowsLeader();
        reads = settings.isCluster() && settings.spreadsReads() && !client.isForStreams()
                ? new ReadRouter(this, connector, settings.scheduler)
                : null;
    }

    /**
     * Sends a call on the slot's connection, or a serializable get to a nearer member. Returns a {@link
     * io.stele.protocol.SendResult}.
     */
    int send(Request request, MemberConnection current) {
        boolean isGet = request.body.isPointRead() && !request.is(Request.Trait.STREAMED);
        return isGet && isDirect && current.hasConfirmer()
                ? Objects.requireNonNull(reads).send(request, current)
                : current.send(request);
    }

    /** Whether a new write has to wait, because it could overtake one that went through another member. */
    public boolean awaitsEarlierWrites() {
        MemberConnection earlier = previous;
        return earlier != null && earlier.hasWrites();
    }

    MemberConnection newConnection(ConnectionOwner owner, Endpoint endpoint) {
        return new MemberConnection(connections, owner, endpoint);
    }

    /** The connection for new requests; null while there is none. */
    public @Nullable MemberConnection connection() {
        return roles.current();
    }

    /** The connection that the slot keeps while the leader changes; null while there is none. */
    @Nullable
    MemberConnection homeConnection() {
        MemberConnection current = connection();
        MemberConnection spare = roles.spare();
        return current == null || spare == null || endpoints.isHome(current.endpoint()) ? current : spare;
    }

    boolean isDirect() {
        return isDirect;
    }

    Timeline timeline() {
        return client.timeline();
    }

    Endpoints endpoints() {
        return endpoints;
    }

    private long nanoTime() {
        return settings.scheduler.nanoTime();
    }

    // ---- opening and closing

    void start() {
        dial();
        if (settings.isCluster()) {
            client.schedule(this::keepAlive, REFRESH.delayNs(0, settings.scheduler));
        }
    }

    private void keepAlive() {
        if (client.dispatcher.isClosed) {
            return;
        }
        refresh();
        MemberConnection unused = roles.spare();
        if (unused != null) {
            unused.sendReserved(RequestTimeouts.PING, ClientCore.IGNORE_REPLY);
        }
        client.schedule(this::keepAlive, REFRESH.delayNs(0, settings.scheduler));
    }

    private synchronized void dial() {
        if (roles.with(Role.DIALLING).isEmpty()) {
            dialAgain();
        }
    }

    /** Also beside a slow handshake, which may never end. */
    private synchronized void dialAgain() {
        if (!isClosed && !hasLastingConnection()) {
            dials.dialNext();
        }
    }

    private boolean hasLastingConnection() {
        Role role = roles.of(connection());
        return role != Role.NONE && role != Role.STOPPING;
    }

    /** Whether to dial another member beside a handshake that has stalled for this long. Call under the lock. */
    boolean needsConnectionSoon(long stalledNs, boolean countsRenewals, long nowNs) {
        return switch (roles.of(connection())) {
            case STOPPING -> true;
            case NONE ->
                isDirect || !hasConnected || client.dispatcher.hasLateRequest(stalledNs, countsRenewals, nowNs);
            default -> false;
        };
    }

    @Override
    public void opened(MemberConnection opened) {
        if (timeline().isSuperseded(opened.identity())) { // each change of the timeline costs the client its leases
            new QuorumCheck(client, opened, true, () -> returnToSuperseded(opened)).start();
        } else {
            take(opened);
        }
    }

    private void returnToSuperseded(MemberConnection opened) {
        timeline().forgetSuperseded();
        take(opened);
    }

    private void take(MemberConnection opened) {
        boolean isReconnection;
        synchronized (this) {
            // For one that is still being dialled, closed() then marks the endpoint as failed.
            if (isClosed
                    || roles.of(opened) != Role.DIALLING
                    || endpoints.isOtherCluster(
                            opened.endpoint(), opened.identity().clusterId())) {
                opened.close();
                return;
            }
            dials.onSuccess();
            endpoints.connected(
                    opened.endpoint(), opened.address(), opened.identity().memberId());
            isReconnection = hasConnected;
            hasConnected = true;
            MemberConnection before = connection();
            if (before == null || roles.of(before) != Role.UNANSWERED) {
                moveTo(opened);
            } else if (before.isUnanswered()) {
                use(opened, false);
                before.abandonSoon();
            } else { // the server was only slow
                roles.assign(before, Role.SERVING);
                opened.close();
                return;
            }
        }
        announce(opened);

        Authenticator authenticator = client.authenticator();
        if (isReconnection && opened.isEtcd() && authenticator.hasCredentials()) {
            // A restored etcd does not reject an older simple token: it waits for the log index that the token names.
            var unused = authenticator.refresh(authenticator.token()); // requests report a failed login
        }
    }

    /** Replaces the current connection, which may have no fault but that of not being the leader's. */
    private void moveTo(MemberConnection next) {
        MemberConnection before = connection();
        boolean isSound = hasLastingConnection() && !lateness.isStuck(nanoTime());
        boolean keepsSpare = isSound && isDirect && roles.spare() == null && !settings.alwaysFollowsLeader();
        use(next, isSound && roles.of(before) != Role.AT_LEADER);
        if (before != null && keepsSpare && timeline().isCurrent(before.identity())) {
            roles.assign(before, Role.SPARE);
        } else if (before != null) {
            before.retire();
        }
    }

    /** Sends new requests on this connection. {@link #announce} has to follow, outside the lock. */
    private void use(MemberConnection next, boolean keepsOrder) {
        adoptTimeline(next);
        client.dispatcher.dedupSessions.onConnected(!next.isEtcd());
        if (reads != null) {
            reads.onConnection(next);
        }
        lateness.onNewMember(nanoTime());
        previous = keepsOrder ? connection() : null; // first, so that no write sees the new connection without it
        roles.assign(next, Role.SERVING);
    }

    private void adoptTimeline(MemberConnection source) {
        if (client.isForStreams()) {
            return;
        }
        long restoreCount = timeline().restoreCount();
        timeline().onServer(source.identity());
        if (timeline().restoreCount() != restoreCount) {
            termSeen = 0;
        }
        MemberConnection spare = roles.spare();
        if (spare != null && spare != source && !timeline().isCurrent(spare.identity())) {
            roles.assign(spare, Role.NONE);
            spare.retire();
        }
    }

    @Override
    public synchronized void onTimeline(MemberConnection source) {
        if (timeline().isSuperseded(source.identity())) {
            source.close();
        } else if (source == connection()) {
            adoptTimeline(source);
        }
    }

    private void announce(@Nullable MemberConnection current) {
        if (current == null) {
            return;
        }
        if (reads != null) {
            reads.onMemberList();
        }
        connections.slotOpened(current.handshakeNs());
        if (!client.authenticator().isLoginPending()) {
            lookups.start(current);
        }
    }

    /** Gives up the connection. Returns the spare if that has taken its place, or null. */
    private @Nullable MemberConnection detach(MemberConnection lost) {
        boolean wasCurrent = lost == connection();
        MemberConnection substitute = wasCurrent && !isClosed ? roles.spare() : null;
        if (substitute != null) {
            use(substitute, false);
        }
        roles.assign(lost, Role.NONE);
        previous = previous == lost ? null : previous;
        if (wasCurrent && substitute == null) {
            client.onConnectionChange();
        }
        return substitute;
    }

    @Override
    public void closed(MemberConnection closed, String text) {
        MemberConnection substitute;
        int failureCount = 0;
        boolean isLastDial;
        synchronized (this) {
            boolean isFailure = !isClosed && (roles.of(closed) == Role.DIALLING || closed == connection());
            substitute = detach(closed);
            if (isFailure) {
                endpoints.failed(closed.endpoint(), closed.address(), nanoTime());
            }
            if (isFailure && !hasLastingConnection()) {
                failureCount = dials.countFailure();
                client.schedule(this::dialAgain, Dials.delayNs(failureCount, endpoints.count(), settings.scheduler));
            }
            isLastDial = roles.with(Role.DIALLING).isEmpty();
        }
        announce(substitute);
        if (failureCount > 0) {
            connections.slotFailed(text, isLastDial ? failureCount : 0, closed.isTlsFailure());
        }
    }

    /** The server is shutting down. It knows the new leader, and serves until the client has moved. */
    @Override
    public void onServerStopping(MemberConnection left) {
        synchronized (this) {
            if (left == connection() && roles.spare() == null && watchesSilence()) {
                roles.assign(left, Role.STOPPING);
                endpoints.failed(left.endpoint(), left.address(), nanoTime());
            }
        }
        if (roles.of(left) == Role.STOPPING) {
            lookups.start(left);
            client.schedule(this::dial, SHUTDOWN_LOOKUP_NS);
        } else {
            replace(left);
            left.retire();
        }
    }

    /** Replaces the connection, and retries elsewhere the requests that are safe to retry. */
    @Override
    public void leave(MemberConnection unusable) {
        replace(unusable);
        unusable.abandonSoon();
    }

    private void replace(MemberConnection old) {
        MemberConnection substitute;
        synchronized (this) {
            endpoints.failed(old.endpoint(), old.address(), nanoTime());
            substitute = detach(old);
            if (watchesSilence()) {
                dial();
            } else {
                dialAgain(); // a second connection to the same server may be under way
            }
        }
        announce(substitute);
    }

    void close() {
        MemberConnection current;
        synchronized (this) {
            isClosed = true;
            current = connection();
            roles.with(Role.DIALLING).forEach(MemberConnection::close);
        }
        if (reads != null) {
            reads.close();
        }
        if (current != null) {
            current.close();
        }
    }

    // ---- a member that is slow

    @Override
    public boolean watchesSilence() {
        return settings.isCluster() && endpoints.count() > 1;
    }

    /** A member that is slow for a moment would only get slower if all its light clients dialled the others. */
    @Override
    public synchronized boolean isPatientWith(MemberConnection silent) {
        return silent == connection() && !isDirect && !settings.hasAnswerTimeout && !lateness.isStuck(nanoTime());
    }

    @Override
    public void onSilent(MemberConnection suspect) {
        if (suspect == connection()) {
            endpoints.onSuspicion(nanoTime());
        }
        leave(suspect);
    }

    /** A second connection to the same server tells a forgotten connection from a slow server. */
    @Override
    public synchronized void onUnanswered(MemberConnection suspect) {
        if (suspect == connection() && !isClosed && hasLastingConnection()) {
            roles.assign(suspect, Role.UNANSWERED);
            dials.dialOnly(suspect.endpoint());
        }
    }

    /** The server was unavailable or is slow to respond. A leader lookup shows whether it is alive and has a leader. */
    @Override
    public void onSuspect(MemberConnection suspect) {
        lookups.start(suspect);
    }

    @Override
    public void onLate(MemberConnection slow, long startNs, long patienceNs) {
        long limitNs = connections.silenceLimitNs();
        synchronized (this) {
            if (slow != connection() || isDirect) {
                return;
            }
            lateness.onLate(startNs, patienceNs, limitNs, nanoTime());
        }
        lookups.startIfOlder(slow, limitNs / 2, nanoTime());
    }

    @Override
    public void onWrongMember(MemberConnection wrong) {
        synchronized (this) {
            if (wrong == connection()) {
                lateness.onWrongMember(connections.silenceLimitNs(), nanoTime());
            }
        }
        lookups.start(wrong);
    }

    /** The member of a light client has no leader. That may be an election, which every other member shares. */
    void onNoLeader(MemberConnection queried) {
        long limitNs = connections.silenceLimitNs();
        synchronized (this) {
            if (queried != connection() || !lateness.leavesLeaderless(limitNs, nanoTime()) || !watchesSilence()) {
                return;
            }
            lateness.onLeft();
        }
        leave(queried);
    }

    /** Also with a single endpoint, which may be a load balancer. */
    @Override
    public void onBehind(MemberConnection behind) {
        long limitNs = connections.silenceLimitNs();
        synchronized (this) {
            if (behind != connection() || !lateness.leavesBehind(limitNs, nanoTime())) {
                return;
            }
            lateness.onLeft();
        }
        replace(behind);
        behind.retire();
    }

    /** Such a member has no leader or is behind, so the requests leave with the watches. */
    @Override
    public void onWatchesRefused(MemberConnection carrier) {
        if (roles.of(carrier) == Role.SPARE) {
            replace(carrier);
            carrier.retire();
        } else {
            onBehind(carrier);
        }
    }

    // ---- following the leader

    /** Called with each reply's Raft term. A new term may have a new leader. */
    @Override
    public void onTerm(MemberConnection source, long term) {
        if (term > termSeen && source == connection() && !client.authenticator().isLoginPending()) {
            termSeen = term;
            lookups.start(source);
        }
    }

    void refresh() {
        lookups.start(connection());
    }

    /** A lookup has found a leader. */
    void onLeader() {
        announce(follow());
        if (reads != null) {
            reads.onMemberList();
        }
        connections.homing.check();
    }

    /** Goes to the leader if there is a reason to. Returns the spare if that is the leader's, or null. */
    private synchronized @Nullable MemberConnection follow() {
        lateness.onLeader();
        MemberConnection current = connection();
        if (isClosed || current == null || !(isDirect || lateness.isStuck(nanoTime()))) {
            return null;
        }
        if (endpoints.isLeader(current.identity().memberId())) {
            if (roles.of(current) == Role.SERVING) {
                roles.assign(current, Role.AT_LEADER);
            }
            followCount = 0;
            return null;
        }
        MemberConnection spare = roles.spare();
        if (spare != null && endpoints.isLeader(spare.identity().memberId())) {
            moveTo(spare);
            return spare;
        }

        Endpoint leader = endpoints.leader(nanoTime());
        if (leader != null && !leader.equals(current.endpoint())) {
            dials.dialOnly(leader);
        }
        if (!isFollowing) {
            isFollowing = true;
            client.schedule(this::followAgain, UNREACHABLE.delayNs(followCount++, settings.scheduler));
        }
        return null;
    }

    private void followAgain() {
        synchronized (this) {
            isFollowing = false;
        }
        refresh();
    }

    // ---- busy or light

    @Override
    public void onRequests(int count, long nowNs) {
        if (settings.isCluster()
                && count > 0
                && settings.followsLeaderWhileBusy()
                && !endpoints.prefersReplicas()
                && activity.add(count, nowNs)
                && becomeDirect()) {
            client.schedule(this::checkActivity, activity.leftNs(nowNs));
            refresh();
        }
    }

    private synchronized boolean becomeDirect() {
        boolean wasLight = !isDirect;
        isDirect = true;
        return wasLight;
    }

    private void checkActivity() {
        long leftNs = activity.leftNs(nanoTime());
        if (leftNs > 0) {
            client.schedule(this::checkActivity, leftNs);
            return;
        }
        MemberConnection home;
        synchronized (this) {
            isDirect = false;
            home = isClosed ? null : roles.spare();
            if (home != null) {
                returnTo(home);
            }
        }
        if (reads != null) {
            reads.stop();
        }
        announce(home);
        connections.homing.check();
    }

    private void returnTo(MemberConnection home) {
        MemberConnection before = Objects.requireNonNull(connection());
        use(home, true);
        before.retire();
    }

    /** Whether the slot is connected, but has no connection to the client's home member and should have one. */
    boolean isAway() {
        MemberConnection current = connection();
        MemberConnection other = roles.spare();
        return current != null
                && !settings.alwaysFollowsLeader()
                && !endpoints.isHome(current.endpoint())
                && (other == null || !endpoints.isHome(other.endpoint()));
    }

    /** Takes over a working connection to the home member, if the slot needs one. Call on that connection's thread. */
    boolean adopt(MemberConnection home) {
        boolean isUsed;
        synchronized (this) {
            if (isClosed || !isAway()) {
                return false;
            }
            home.handOver(this);
            isUsed = !isDirect;
            if (isUsed) {
                returnTo(home);
            } else {
                roles.with(Role.SPARE).forEach(MemberConnection::retire);
                roles.assign(home, Role.SPARE);
            }
        }
        if (isUsed) {
            announce(home);
        } else {
            connections.watches().onRequestsConnected(home.handshakeNs());
        }
        return true;
    }
}
