package io.stele.transport.server.connection;

import io.netty.channel.Channel;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.ConnectionLimit;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.server.port.PortUse;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.CloseHelper;

/** The listening sockets of a link, and the limits on the connections that they accept. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close is reported as a channel event
public final class ListenPorts {
    /** The heap for the connections of the peer ports, and of the metrics ports. Clients cannot take it. */
    private static final long OTHER_PORT_BYTES_MAX = 16 * 1024 * 1024;

    private final NettyClientLink link;
    private final ClientLinkContext context;

    /** One for each listen point, like {@link #ports}. */
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();

    private int[] ports;
    private volatile boolean areClientPortsOpen = true;
    private final ConnectionLimit clientLimit;
    private final ConnectionLimit peerLimit;
    private final ConnectionLimit metricsLimit;

    /** Null without a TLS port. */
    private TlsAcceptor tlsAcceptor;

    ListenPorts(NettyClientLink link) {
        this.link = link;
        context = link.context();
        int peersMax = ClientLinkContext.PEER_CONNECTIONS_MAX;
        int metricsMax = ClientLinkContext.METRICS_CONNECTIONS_MAX;
        int peerPorts = listenerCount(PortUse.MEMBERS);
        int metricsPorts = listenerCount(PortUse.METRICS);
        clientLimit = new ConnectionLimit(
                Math.min(context.connectionsMax, context.socketsMax),
                context.connectionsPerAddressMax,
                context.listenPoints.size() - peerPorts - metricsPorts,
                new ClientBudget(context.clientBytesMax));
        peerLimit = new ConnectionLimit(peersMax, peersMax / 2, peerPorts, new ClientBudget(OTHER_PORT_BYTES_MAX));
        metricsLimit =
                new ConnectionLimit(metricsMax, metricsMax, metricsPorts, new ClientBudget(OTHER_PORT_BYTES_MAX));
    }

    void open() {
        for (ListenPoint point : context.listenPoints) {
            listeners.add(listen(point));
        }
        ports = listeners.stream()
                .mapToInt(listener -> listener.localAddress() instanceof InetSocketAddress inet ? inet.getPort() : 0)
                .toArray();
    }

    /** Refuses new connections on the client ports. Existing ones, and the peer and metrics ports, are not affected. */
    public void closeClientPorts() {
        areClientPortsOpen = false;
        for (int i = 0; i < ports.length; i++) {
            if (isClientPort(context.listenPoints.get(i))) {
                listeners.get(i).close().awaitUninterruptibly();
            }
        }
    }

    /** Listens again on the ports that {@link #closeClientPorts} closed, or throws {@link UncheckedIOException}. */
    public void reopenClientPorts() {
        for (int i = 0; i < ports.length; i++) {
            ListenPoint point = context.listenPoints.get(i);
            if (isClientPort(point) && !listeners.get(i).isOpen()) {
                listeners.set(i, listen(point.withPort(ports[i])));
            }
        }
        areClientPortsOpen = true;
    }

    boolean areClientPortsOpen() {
        return areClientPortsOpen;
    }

    int[] numbers() {
        return ports.clone();
    }

    /** The number of connections, in any state. */
    public int connectionCount() {
        return clientLimit.count() + peerLimit.count() + metricsLimit.count();
    }

    ConnectionLimit limit(ListenPoint point) {
        return switch (point.use()) {
            case MEMBERS -> peerLimit;
            case METRICS -> metricsLimit;
            case CLIENTS, CLIENTS_WITHOUT_HTTP, HTTP -> clientLimit;
        };
    }

    void onAuthenticated(Caller caller) {
        clientLimit.onAuthenticated(caller.address());
    }

    private static boolean isClientPort(ListenPoint point) {
        return !point.isPeerPort() && point.use() != PortUse.METRICS;
    }

    private int listenerCount(PortUse use) {
        return (int) context.listenPoints.stream()
                .filter(point -> point.use() == use)
                .count();
    }

    private Channel listen(ListenPoint point) {
        if (point.security().tls() == null) {
            return Listener.bind(
                    link, point, link.threads, link.servingLoops(), channel -> link.addConnection(point, channel));
        }
        if (tlsAcceptor == null) {
            tlsAcceptor = new TlsAcceptor(link);
        }
        return tlsAcceptor.listen(point, link.threads);
    }

    void stopAccepting() {
        listeners.forEach(Channel::close);
    }

    /** Waits until no port accepts, and ends the TLS handshakes. Established connections stay. */
    void abort() {
        for (Channel listener : listeners) {
            listener.close().awaitUninterruptibly();
        }
        if (tlsAcceptor != null) {
            tlsAcceptor.abortHandshakes();
        }
    }

    void close() {
        CloseHelper.close(tlsAcceptor);
    }
}
