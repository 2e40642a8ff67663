package io.stele.client.etcd;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The successive connections of a link. A proxy ends a healthy connection with GOAWAY: nginx does after 1,000 requests.
 * The link then continues on a new one to the same cluster, so its requests keep their order and their token. It does
 * the same if a connection breaks under pending requests. If there is no new one, the client chooses another endpoint.
 */
final class Connections {
    /** A replacement gets this part of the connect timeout, because requests wait for it. */
    private static final int TIMEOUT_DIVISOR = 5;

    private static final long TIMEOUT_NS_MIN = TimeUnit.SECONDS.toNanos(1);

    private enum State {
        /** Calls go to the current connection. */
        OPEN,
        /** The current connection drains or has closed, and calls wait for the handshake of the next. */
        REPLACING,
        /** No further call is sent. */
        ENDED
    }

    private final EtcdLink link;
    private final Supplier<Connection> dialer;
    private final Set<Connection> open = new LinkedHashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private State state = State.OPEN;
    private Connection current;
    private long clusterId;

    Connections(EtcdLink link, Supplier<Connection> dialer) {
        this.link = link;
        this.dialer = dialer;
        current = dial();
    }

    private Connection dial() {
        Connection connection = dialer.get();
        open.add(connection);
        return connection;
    }

    Connection current() {
        return current;
    }

    boolean hasEnded() {
        return state == State.ENDED;
    }

    /** Runs the task when the current connection, which is not ready, has been replaced or cannot be. */
    void afterReplacement(Runnable task) {
        waiting.add(task);
    }

    /** The connection has completed its handshake. */
    void use(Connection connection, long itsClusterId) {
        current = connection;
        clusterId = itsClusterId;
        connection.observe(
                () -> link.guarded(() -> replace(connection)), () -> link.guarded(() -> onClosed(connection)));
        enter(State.OPEN);
    }

    private void replace(Connection old) {
        if (state != State.OPEN || !old.equals(current)) {
            return;
        }
        if (link.hasWatches()) { // their streams never end, and the client resumes them in order
            giveUp();
            return;
        }
        state = State.REPLACING;
        Connection next = dial();
        Exchange handshake = Exchange.handshake(link, next);
        Runnable onFailure = () -> {
            if (state == State.REPLACING && current.equals(old)) {
                handshake.end();
                giveUp();
            }
        };
        link.schedule(onFailure, Math.max(TIMEOUT_NS_MIN, link.target.timeoutNs() / TIMEOUT_DIVISOR));
        MemberCalls.identify(
                handshake,
                (header, version) -> {
                    if (state == State.REPLACING && header.getClusterId() == clusterId && next.isReady()) {
                        handshake.end();
                        use(next, clusterId);
                    } else {
                        onFailure.run();
                    }
                },
                failure -> onFailure.run());
    }

    /** Lets the calls in progress finish, and has the client connect anew. */
    void giveUp() {
        if (state == State.ENDED) {
            return;
        }
        link.onServerStopping();
        enter(State.ENDED);
        if (!open.contains(current)) {
            onClosed(current);
        }
    }

    private void onClosed(Connection connection) {
        if (link.hasOrderToKeep()) {
            replace(connection);
        }
        if (connection.equals(current) && state != State.REPLACING) {
            link.close("the server closed the connection");
        } else if (open.remove(connection)) {
            connection.close();
        }
    }

    private void enter(State next) {
        state = next;
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    void close() {
        List.copyOf(open).forEach(Connection::close);
        enter(State.ENDED);
    }
}
