package io.stele.client.internal.connection;

import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.settings.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * While a {@link ConnectionSlot} is direct, keeps a connection for probes and gets open to each other member. It dials
 * the endpoints that a failover would, but its failures do not affect where the slot connects.
 */
final class ReadConnections {
    private static final RandomBackoff BACKOFF =
            new RandomBackoff(TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.SECONDS.toNanos(10));

    private final ConnectionSlot slot;

    private final Connector connector;
    private final Scheduler scheduler;
    private final Map<Endpoint, Link> links = new LinkedHashMap<>();
    private boolean isClosed;
    private volatile MemberConnection[] open = {};

    ReadConnections(ConnectionSlot slot, Connector connector, Scheduler scheduler) {
        this.slot = slot;

        this.connector = connector;
        this.scheduler = scheduler;
    }

    /** The caller must not change the array. */
    MemberConnection[] open() {
        return open;
    }

    /** Opens the connections that are missing, and closes those that are no longer of use. */
    synchronized void update() {
        MemberConnection main = slot.connection();
        if (isClosed || main == null || !slot.isDirect()) {
            return;
        }
        Map<Endpoint, Long> known = main.isEtcd() ? Map.of() : slot.endpoints().memberIds();
        for (Link link : List.copyOf(links.values())) {
            if (!known.containsKey(link.endpoint)) {
                links.remove(link.endpoint);
                link.drop();
            } else if (link.isOpen && !isOtherMember(Objects.requireNonNull(link.connection), main)) {
                link.drop();
            }
        }
        known.forEach((endpoint, memberId) ->
                links.computeIfAbsent(endpoint, Link::new).dialIfUseful(memberId, main));
    }

    /** The client is light again. */
    synchronized void closeAll() {
        List.copyOf(links.values()).forEach(Link::drop);
        links.clear();
    }

    synchronized void close() {
        isClosed = true;
    }

    private void publish() {
        open = links.values().stream()
                .filter(link -> link.isOpen)
                .map(link -> link.connection)
                .toArray(MemberConnection[]::new);
    }

    private static boolean isOtherMember(MemberConnection connection, MemberConnection main) {
        return connection.identity().clusterId() == main.identity().clusterId()
                && connection.identity().memberId() != main.identity().memberId();
    }

    private boolean isConnected(long memberId) {
        return links.values().stream().anyMatch(link -> link.isOpen && link.memberId == memberId);
    }

    /** The connection to one endpoint. */
    private final class Link implements ConnectionOwner {
        private final Endpoint endpoint;

        /** The member that answered here last; 0 if none has. */
        private long memberId;

        private @Nullable MemberConnection connection;
        private boolean isOpen;
        private boolean isBackingOff;
        private int failureCount;

        Link(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        void dialIfUseful(long advertisedId, MemberConnection main) {
            long expectedId = advertisedId == 0 ? memberId : advertisedId;
            if (connection == null
                    && !isBackingOff
                    && expectedId != main.identity().memberId()
                    && !isConnected(expectedId)) {
                connection = slot.newConnection(this, endpoint);
                slot.endpoints().dial(connector, endpoint, connection);
            }
        }

        @Override
        public void opened(MemberConnection opened) {
            synchronized (ReadConnections.this) {
                MemberConnection main = slot.connection();
                memberId = opened.identity().memberId();
                if (opened != connection
                        || main == null
                        || opened.isEtcd()
                        || !isOtherMember(opened, main)
                        || isConnected(memberId)) {
                    opened.close();
                    return;
                }
                isOpen = true;
                failureCount = 0;
                publish();
                if (main.hasConfirmer()) {
                    main.confirmer().probe(); // the next get can then rely on this member
                }
            }
        }

        @Override
        public void closed(MemberConnection closed, String text) {
            synchronized (ReadConnections.this) {
                if (closed != connection) {
                    return;
                }
                drop();
                isBackingOff = true;

                connector.schedule(this::endBackoff, BACKOFF.delayNs(failureCount++, scheduler));
            }
        }

        @Override
        public void onServerStopping(MemberConnection stopping) {
            closed(stopping, "the server is stopping");
        }

        @Override
        public void onRequests(int count, long nowNs) {
            slot.onRequests(count, nowNs);
        }

        @Override
        public boolean isAuxiliary() {
            return true;
        }

        @Override
        public boolean watchesSilence() {
            return true;
        }

        @Override
        public void onSilent(MemberConnection silent) {
            leave(silent);
        }

        /** The gets go to the leader, and the connection closes, so that their results do not arrive twice. */
        @Override
        public void leave(MemberConnection silent) {
            closed(silent, "no answer in time");
            silent.abandonSoon();
        }

        private void endBackoff() {
            synchronized (ReadConnections.this) {
                isBackingOff = false;
                update();
            }
        }

        /** A connection that is still being dialled is closed when it opens. */
        void drop() {
            if (isOpen) {

                Objects.requireNonNull(connection).retire();
            }
            isOpen = false;
            connection = null;
            publish();
        }
    }
}
