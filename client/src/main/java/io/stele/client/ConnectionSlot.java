package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.transport.HeapBuffer;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.Dialer;
import io.stele.transport.codec.ErrorCode;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * One place for a connection: keeps it connected, going round the endpoints, waiting longer after each failure in a
 * row. In a cluster it goes where the leader is, as soon as the leader is known to be elsewhere, and leaves a server
 * that gives no sign of life; the connection that it leaves goes on receiving what it waits for. A server that says
 * goodbye goes on serving for a while: it is used until there is another connection.
 *
 * <pre>
 *     dialling ----&gt; current ----&gt; retired: takes nothing new, ends with its last reply
 *        ^              |
 *        '-- closed &lt;---'          at times there are two: the current one, and one dialled to take its place
 * </pre>
 */
final class ConnectionSlot {
    private static final long BACKOFF_MIN_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(1);

    /** How soon a member is asked again who leads when it does not know. */
    private static final long NO_LEADER_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** So long a server that says goodbye may take to say who leads now; then any other will do. */
    private static final long FAREWELL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How soon it is tried again to reach the leader. */
    private static final long UNREACHABLE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A login may take this many answer timeouts, because the server hashes the password. */
    private static final int LOGIN_PATIENCE = 4;

    private final SteleClient client;
    private final ClientContext context;
    private final Dialer dialer;
    private final Endpoints endpoints;
    private final HeapBuffer membersRequest = new HeapBuffer(new RequestWriter().memberList(false));
    private int turn;
    private int failureCount;
    private boolean isClosed;

    /** The session over which it is being asked who leads; null: none. */
    private Session asking;

    /** Whether it is planned to ask again because the leader is elsewhere. */
    private boolean isFollowing;

    private int hastyCount;
    private volatile long termSeen;

    /** The session whose server is about to stop; null: none. It is used while there is no other. */
    private volatile Session leaving;

    /** The session being dialled; null if none is. */
    private Session dialled;

    /** What callers use; null while there is no connection. */
    private volatile Session session;

    ConnectionSlot(SteleClient client, ClientContext context, Dialer dialer, Endpoints endpoints, int index) {
        this.client = client;
        this.context = context;
        this.dialer = dialer;
        this.endpoints = endpoints;
        turn = index;
    }

    Session session() {
        return session;
    }

    /** How long a server that owes replies may be silent. */
    long patienceNs() {
        return endpoints.patienceNs(context.answerTimeoutNs, System.nanoTime());
    }

    Authenticator authenticator() {
        return client.authenticator();
    }

    Endpoints endpoints() {
        return endpoints;
    }

    void onRepliesRead(Session reader, long highestRevision) {
        if (highestRevision > 0) {
            client.history().onRevision(reader.identity().clusterId(), highestRevision);
        }
        client.callbacks().queue().flush();
        client.onCapacity();
    }

    boolean isOfCluster() {
        return context.isCluster();
    }

    synchronized void dial() {
        if (!isClosed && dialled == null && (session == null || session == leaving)) {
            dial(endpoints.next(turn++, System.nanoTime()));
        }
    }

    private void dial(Endpoint endpoint) {
        Session next = new Session(this, endpoint, context.inFlightMax, context.requestTimeoutNs);
        dialled = next;
        endpoints.dial(dialer, endpoint, next);
        if (context.isCluster()) {
            long patienceNs = patienceNs() << Math.min(hastyCount, 5);
            dialer.schedule(() -> giveUp(next), patienceNs);
        }
    }

    /** A server that is stopped, but not gone, takes connections and says nothing: others are tried meanwhile. */
    private synchronized void giveUp(Session slow) {
        if (dialled == slow && !isClosed) {
            hastyCount++;
            endpoints.failed(slow.endpoint(), slow.address(), System.nanoTime());
            if (endpoints.count() > 1) {
                dialled = null; // closes itself should it be opened yet
                dial();
            }
        }
    }

    void opened(Session opened) {
        synchronized (this) {
            if (isClosed || opened != dialled) {
                opened.close();
                return;
            }
            if (endpoints.isStranger(opened.endpoint(), opened.identity().clusterId())) {
                opened.close(); // and counts as failed when it is closed
                return;
            }
            if (!client.isForStreams()) {
                client.history().onConnecting(opened.identity().clusterId());
            }
            dialled = null;
            failureCount = 0;
            hastyCount = 0;
            endpoints.connected(
                    opened.endpoint(), opened.address(), opened.identity().memberId());
            Session before = session;
            session = opened;
            leaving = null;
            if (before != null) {
                before.retire();
            }
        }
        client.slotOpened();
        if (!authenticator().isLoginPending()) {
            askWhoLeads(opened);
        }
    }

    void closed(Session closed, String text) {
        synchronized (this) {
            boolean isOurs = session == closed || dialled == closed;
            if (session == closed) {
                session = null;
                client.onConnectionChange();
            }
            if (dialled == closed) {
                dialled = null;
            }
            if (!isOurs || isClosed) {
                return;
            }
            endpoints.failed(closed.endpoint(), closed.address(), System.nanoTime());
            if ((session != null && session != leaving) || dialled != null) {
                return; // there is another
            }
            failureCount++;
            dialer.schedule(this::dial, delayNs());
        }
        client.slotFailed(text, failureCount, closed.isTlsFailure());
    }

    /** A first failure is answered at once by trying the next endpoint, where there is one. */
    private long delayNs() {
        int rounds = failureCount / endpoints.count();
        if (rounds == 0) {
            return 0;
        }
        long ceilingNs = Math.min(BACKOFF_MAX_NS, BACKOFF_MIN_NS << Math.min(rounds - 1, 10));
        return ThreadLocalRandom.current().nextLong(ceilingNs / 2, ceilingNs + 1);
    }

    /** The server is about to stop. It knows who leads now, and serves until there is a connection to go to. */
    void left(Session left) {
        synchronized (this) {
            if (session == left && context.isCluster() && endpoints.count() > 1) {
                leaving = left;
                endpoints.failed(left.endpoint(), left.address(), System.nanoTime());
            }
        }
        if (leaving == left) {
            askWhoLeads(left);
            dialer.schedule(this::dial, FAREWELL_NS);
        } else {
            replace(left);
            left.retire();
        }
    }

    /** Nothing has come for too long. */
    void suspected(Session suspect) {
        if (endpoints.count() > 1) {
            endpoints.onSuspicion(System.nanoTime());
            leave(suspect);
        }
    }

    /** What can safely be asked elsewhere is. */
    void leave(Session useless) {
        replace(useless);
        useless.abandon();
    }

    private synchronized void replace(Session old) {
        endpoints.failed(old.endpoint(), old.address(), System.nanoTime());
        if (session == old) {
            session = null;
            client.onConnectionChange();
            dial();
        }
    }

    // ---- who leads

    /** A reply speaks of this term: if it is a new one, somebody else may lead. */
    void onTerm(Session speaker, long term) {
        if (term > termSeen && !authenticator().isLoginPending()) {
            termSeen = term;
            askWhoLeads(speaker);
        }
    }

    /** It has refused something, or says nothing: perhaps it knows of no leader, or is dead. */
    void doubted(Session doubtful) {
        askWhoLeads(doubtful);
    }

    /** Asks the member at the other end of the lane, unless that is being done. */
    private void askWhoLeads(Session asked) {
        if (!context.isCluster()) {
            return;
        }
        synchronized (this) {
            if (asking == asked || isClosed || session != asked) {
                return;
            }
            asking = asked;
        }
        new Question(asked).put();
    }

    /**
     * Who leads? Put to a member until it knows. One that is cut off from the others will never know, and one without a
     * state refuses even to answer this: when that lasts, others are asked.
     */
    private final class Question implements ReplyHandler {
        private final Session asked;
        private final long firstNs = System.nanoTime();

        Question(Session asked) {
            this.asked = asked;
        }

        void put() {
            if (session != asked) {
                done();
            } else if (asked.ask(membersRequest, this) < 0) {
                dialer.schedule(this::put, NO_LEADER_NS);
            }
        }

        @Override
        public void onReply(long token, DirectBuffer buffer, int offset, int length) {
            MessageSequence reply = new MessageSequence().wrap(buffer, offset, length);
            reply.next();
            ReplyReader reader = new ReplyReader(asked.identity());
            long leaderId = reader.leaderId(reply);
            MemberListResult result = reader.members(reply);
            endpoints.learn(result.members(), leaderId, result.header());
            if (leaderId == 0) {
                putAgain();
                return;
            }
            asked.heard();
            done();
            follow();
        }

        @Override
        public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
            if (code == ErrorCode.UNAVAILABLE) {
                putAgain();
                return;
            }
            done();
            if (Authenticator.isDenial(text)) {
                onDenied(asked);
            }
        }

        private void putAgain() {
            boolean isHopeless = System.nanoTime() - firstNs > patienceNs();
            if (isHopeless && session == asked && endpoints.count() > 1) {
                done();
                leave(asked);
            } else {
                dialer.schedule(this::put, NO_LEADER_NS);
            }
        }

        private void done() {
            synchronized (ConnectionSlot.this) {
                if (asking == asked) {
                    asking = null;
                }
            }
        }
    }

    /**
     * The member is alive but lists the members only after a login, which never finishes if the member has no leader.
     */
    private void onDenied(Session asked) {
        asked.heard();
        Authenticator.Token rejected = authenticator().token();
        asked.schedule(
                () -> {
                    boolean isStuck =
                            authenticator().isLoginPending() && authenticator().token() == rejected;
                    if (isStuck && session == asked && endpoints.count() > 1) {
                        leave(asked);
                    }
                },
                LOGIN_PATIENCE * patienceNs());
    }

    /** Goes to the leader, if that is elsewhere, and asks again until it is there. */
    private synchronized void follow() {
        if (isClosed || session == null || endpoints.isLeader(session.identity().memberId())) {
            return;
        }
        Endpoint leader = endpoints.leader(System.nanoTime());
        boolean isUnderWay = dialled != null && dialled.endpoint().equals(leader);
        if (leader != null && !isUnderWay && !leader.equals(session.endpoint())) {
            dial(leader); // what is being dialled now closes itself when it is opened
        }
        if (!isFollowing) {
            isFollowing = true;
            dialer.schedule(this::followOn, UNREACHABLE_NS);
        }
    }

    private void followOn() {
        synchronized (this) {
            isFollowing = false;
        }
        refresh();
    }

    void refresh() {
        Session current = session;
        if (current != null) {
            askWhoLeads(current);
        }
    }

    void close() {
        Session current;
        Session next;
        synchronized (this) {
            isClosed = true;
            current = session;
            next = dialled;
        }
        if (current != null) {
            current.close();
        }
        if (next != null) {
            next.close();
        }
    }
}
