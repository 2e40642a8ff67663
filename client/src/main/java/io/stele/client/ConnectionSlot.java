package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.transport.HeapBuffer;
import io.stele.transport.MessageSequence;
import io.stele.transport.SendResult;
import io.stele.transport.codec.ErrorCode;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Keeps one of the client's connections open, rotating over the endpoints with exponential backoff. In cluster mode it
 * follows the leader, and fails over from a silent server. A replaced connection still receives its pending replies. A
 * server that announces its shutdown is used until another connection is open.
 *
 * <pre>
 *     dialling ----&gt; current ----&gt; retired: takes no new requests, closes after its last reply
 *        ^              |
 *        '-- closed &lt;---'          a replacement can be dialled while the current one is still in use
 * </pre>
 */
final class ConnectionSlot implements ConnectionOwner {
    private static final long BACKOFF_MIN_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(1);

    /** The delay before a member that knows no leader is queried again. */
    private static final long NO_LEADER_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long a stopping server has to name the new leader, before any other endpoint is dialled. */
    private static final long SHUTDOWN_LOOKUP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The delay between attempts to reach the leader. */
    private static final long UNREACHABLE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A login may take this many answer timeouts, because the server hashes the password. */
    private static final int LOGIN_TIMEOUT_FACTOR = 4;

    private final SteleClient client;
    private final ClientContext context;
    private final Connector connector;
    private final Endpoints endpoints;
    private final HeapBuffer membersRequest = new HeapBuffer(new RequestWriter().memberList(false));

    /** Null if all reads use this slot's own connection. */
    private final ReadRouter reads;

    private int turn;
    private int failureCount;
    private boolean hasConnected;
    private boolean isClosed;

    /** The connection with a leader lookup in progress, or null. */
    private MemberConnection lookupConnection;

    /** Whether another leader lookup is scheduled, because this connection is not to the leader. */
    private boolean isFollowing;

    private int slowDialCount;
    private volatile long termSeen;

    /** The connection whose server is shutting down, or null. It is used until there is another. */
    private volatile MemberConnection leaving;

    /** The connection being dialled, or null. */
    private MemberConnection dialled;

    /** The connection for new requests; null while there is no connection. */
    private volatile MemberConnection connection;

    ConnectionSlot(SteleClient client, ClientContext context, Connector connector, Endpoints endpoints, int index) {
        this.client = client;
        this.context = context;
        this.connector = connector;
        this.endpoints = endpoints;
        turn = index;
        reads = context.isCluster() && context.spreadReads && !client.isForStreams()
                ? new ReadRouter(this, connector, context.scheduler)
                : null;
    }

    /**
     * Sends a call on the slot's connection, or a serializable get to a nearer member. Returns a {@link SendResult}.
     */
    int send(Request request, MemberConnection current) {
        boolean isGet = request.body.isPointRead() && !request.is(Request.Trait.STREAMED);
        return isGet && current.confirmer() != null ? reads.send(request, current) : current.send(request);
    }

    MemberConnection newConnection(ConnectionOwner owner, Endpoint endpoint) {
        return new MemberConnection(client, owner, endpoint);
    }

    MemberConnection connection() {
        return connection;
    }

    long nanoTime() {
        return context.scheduler.nanoTime();
    }

    /** How long a server with pending requests may be silent. */
    long silenceLimitNs() {
        return client.silenceLimitNs();
    }

    Authenticator authenticator() {
        return client.authenticator();
    }

    Timeline timeline() {
        return client.timeline();
    }

    Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public boolean watchesSilence() {
        return context.isCluster();
    }

    synchronized void dial() {
        if (!isClosed && dialled == null && (connection == null || connection == leaving)) {
            dial(endpoints.next(turn++, nanoTime()));
        }
    }

    private void dial(Endpoint endpoint) {
        MemberConnection next = newConnection(this, endpoint);
        dialled = next;
        endpoints.dial(connector, endpoint, next);
        if (context.isCluster()) {
            long silenceLimitNs = silenceLimitNs() << Math.min(slowDialCount, 5);
            connector.schedule(() -> onDialTimeout(next), silenceLimitNs);
        }
    }

    /** Tries the next endpoint after a slow handshake. A paused server accepts connections but never responds. */
    private synchronized void onDialTimeout(MemberConnection slow) {
        if (dialled == slow && !isClosed) {
            slowDialCount++;
            endpoints.failed(slow.endpoint(), slow.address(), nanoTime());
            if (endpoints.count() > 1) {
                dialled = null; // it is closed if the handshake still completes
                dial();
            }
        }
    }

    @Override
    public void opened(MemberConnection opened) {
        boolean isReconnection;
        synchronized (this) {
            if (isClosed || opened != dialled) {
                opened.close();
                return;
            }
            if (endpoints.isOtherCluster(opened.endpoint(), opened.identity().clusterId())) {
                opened.close(); // closed() then marks the endpoint as failed
                return;
            }
            if (!client.isForStreams()) {
                client.timeline().onConnecting(opened.identity().clusterId());
            }
            client.dispatcher.dedupSessions.onConnected(!opened.isEtcd());
            isReconnection = hasConnected;
            hasConnected = true;
            dialled = null;
            failureCount = 0;
            slowDialCount = 0;
            endpoints.connected(
                    opened.endpoint(), opened.address(), opened.identity().memberId());
            MemberConnection before = connection;
            if (reads != null) {
                reads.onConnection(opened);
            }
            connection = opened;
            leaving = null;
            if (before != null) {
                before.retire();
            }
        }
        if (reads != null) {
            reads.onMemberList();
        }
        client.slotOpened();
        if (!authenticator().isLoginPending()) {
            lookUpLeader(opened);
        }
        if (isReconnection && opened.isEtcd() && authenticator().hasCredentials()) {
            // A restored etcd does not reject an older simple token: it waits for the log index that the token names.
            var unused = authenticator().refresh(authenticator().token()); // requests report a failed login
        }
    }

    @Override
    public void closed(MemberConnection closed, String text) {
        synchronized (this) {
            boolean isOurs = connection == closed || dialled == closed;
            if (connection == closed) {
                connection = null;
                client.onConnectionChange();
            }
            if (dialled == closed) {
                dialled = null;
            }
            if (!isOurs || isClosed) {
                return;
            }
            endpoints.failed(closed.endpoint(), closed.address(), nanoTime());
            if ((connection != null && connection != leaving) || dialled != null) {
                return; // another connection is open or being dialled
            }
            failureCount++;
            connector.schedule(this::dial, delayNs());
        }
        client.slotFailed(text, failureCount, closed.isTlsFailure());
    }

    /** No delay until every endpoint has failed once, then exponential backoff with jitter. */
    private long delayNs() {
        int rounds = failureCount / endpoints.count();
        if (rounds == 0) {
            return 0;
        }
        long ceilingNs = Math.min(BACKOFF_MAX_NS, BACKOFF_MIN_NS << Math.min(rounds - 1, 10));
        return context.scheduler.random(ceilingNs / 2, ceilingNs + 1);
    }

    /** The server is shutting down. It knows the new leader, and serves until the client has moved. */
    @Override
    public void onServerStopping(MemberConnection left) {
        synchronized (this) {
            if (connection == left && context.isCluster() && endpoints.count() > 1) {
                leaving = left;
                endpoints.failed(left.endpoint(), left.address(), nanoTime());
            }
        }
        if (leaving == left) {
            lookUpLeader(left);
            connector.schedule(this::dial, SHUTDOWN_LOOKUP_NS);
        } else {
            replace(left);
            left.retire();
        }
    }

    /** The server has been silent for too long: fails over, if there is another endpoint. */
    @Override
    public void onSilent(MemberConnection suspect) {
        if (endpoints.count() > 1) {
            endpoints.onSuspicion(nanoTime());
            leave(suspect);
        }
    }

    /** Replaces the connection, and retries elsewhere the requests that are safe to retry. */
    @Override
    public void leave(MemberConnection unusable) {
        replace(unusable);
        unusable.abandon();
    }

    private synchronized void replace(MemberConnection old) {
        endpoints.failed(old.endpoint(), old.address(), nanoTime());
        if (connection == old) {
            connection = null;
            client.onConnectionChange();
            dial();
        }
    }

    // ---- finding the leader

    /** Called with each reply's Raft term. A new term may have a new leader. */
    @Override
    public void onTerm(MemberConnection source, long term) {
        if (term > termSeen && !authenticator().isLoginPending()) {
            termSeen = term;
            lookUpLeader(source);
        }
    }

    /** The server was unavailable or is slow to respond. A leader lookup shows whether it is alive and has a leader. */
    @Override
    public void onSuspect(MemberConnection suspect) {
        lookUpLeader(suspect);
    }

    /** Starts a leader lookup on the current connection, unless one is in progress. */
    private void lookUpLeader(MemberConnection queried) {
        if (!context.isCluster()) {
            return;
        }
        synchronized (this) {
            if (lookupConnection == queried || isClosed || connection != queried) {
                return;
            }
            lookupConnection = queried;
        }
        new LeaderLookup(queried).send();
    }

    /**
     * Polls a member until it names a leader. A partitioned member never will, and one without state refuses the
     * request, so after a while the client fails over.
     */
    private final class LeaderLookup implements ReplyHandler {
        private final MemberConnection queried;
        private final long firstNs = nanoTime();

        LeaderLookup(MemberConnection queried) {
            this.queried = queried;
        }

        void send() {
            if (connection != queried) {
                done();
            } else if (queried.sendReserved(membersRequest, this) < 0) {
                connector.schedule(this::send, NO_LEADER_NS);
            }
        }

        @Override
        public void onReply(long token, DirectBuffer buffer, int offset, int length) {
            ReplyReader reader = new ReplyReader(client.headers);
            MessageSequence reply = reader.begin(queried.identity(), buffer, offset, length);
            long leaderId = reader.leaderId(reply);
            MemberListResult result = reader.members(reply);
            endpoints.learn(result.members(), leaderId, result.header());
            if (leaderId == 0) {
                retry();
                return;
            }
            queried.heard();
            done();
            follow();
            if (reads != null) {
                reads.onMemberList();
            }
        }

        @Override
        public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
            if (code == ErrorCode.UNAVAILABLE) {
                retry();
                return;
            }
            done();
            if (Authenticator.isDenial(text)) {
                onDenied(queried);
            }
        }

        private void retry() {
            boolean hasTimedOut = nanoTime() - firstNs > silenceLimitNs();
            if (hasTimedOut && connection == queried && endpoints.count() > 1) {
                done();
                leave(queried);
            } else {
                connector.schedule(this::send, NO_LEADER_NS);
            }
        }

        private void done() {
            synchronized (ConnectionSlot.this) {
                if (lookupConnection == queried) {
                    lookupConnection = null;
                }
            }
        }
    }

    /**
     * The member is alive but lists the members only after a login, which never finishes if the member has no leader.
     */
    private void onDenied(MemberConnection queried) {
        queried.heard();
        Authenticator.Token rejected = authenticator().token();
        queried.schedule(
                () -> {
                    boolean isStuck =
                            authenticator().isLoginPending() && authenticator().token() == rejected;
                    if (isStuck && connection == queried && endpoints.count() > 1) {
                        leave(queried);
                    }
                },
                LOGIN_TIMEOUT_FACTOR * silenceLimitNs());
    }

    /** Connects to the leader if it is another member, and repeats the lookup until that has succeeded. */
    private synchronized void follow() {
        if (isClosed
                || connection == null
                || endpoints.isLeader(connection.identity().memberId())) {
            return;
        }
        Endpoint leader = endpoints.leader(nanoTime());
        boolean isUnderWay = dialled != null && dialled.endpoint().equals(leader);
        if (leader != null && !isUnderWay && !leader.equals(connection.endpoint())) {
            dial(leader); // any connection being dialled is closed when it opens
        }
        if (!isFollowing) {
            isFollowing = true;
            connector.schedule(this::repeatLookup, UNREACHABLE_NS);
        }
    }

    private void repeatLookup() {
        synchronized (this) {
            isFollowing = false;
        }
        refresh();
    }

    void refresh() {
        MemberConnection current = connection;
        if (current != null) {
            lookUpLeader(current);
        }
    }

    void close() {
        MemberConnection current;
        MemberConnection next;
        synchronized (this) {
            isClosed = true;
            current = connection;
            next = dialled;
        }
        if (reads != null) {
            reads.close();
        }
        if (current != null) {
            current.close();
        }
        if (next != null) {
            next.close();
        }
    }
}
