package io.stele.client.internal.dial;

import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Network;
import io.stele.client.internal.settings.Endpoint;
import io.stele.client.internal.settings.TlsSetup;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection in the protocol that the server speaks. Nothing is remembered between connections, because a
 * migration changes the server behind an address.
 *
 * <pre>
 *   Stele's handshake --rejected--&gt; gRPC's --answered--&gt; Stele's again --rejected--&gt; etcd
 * </pre>
 *
 * <p>A proxy also closes connections while Stele starts behind it, and Stele answers gRPC too. Without the third step,
 * such a client would do without deduplication and selectors for as long as its connection lasts.
 */
final class ServerDetection implements ServerHandler {
    private final SocketConnector connector;
    private final Endpoint endpoint;
    private final Dialer.@Nullable Security tls;
    private final ConnectionHandler handler;

    /** The chosen address of a host name, which all steps use. */
    private volatile @Nullable InetAddress address;

    /** The gRPC connection that awaits the third step, or null. */
    private volatile @Nullable Candidate candidate;

    private boolean isStele;

    /** Whether the last server that was dialled accepts connections, but does not know Stele's protocol. */
    private volatile boolean isRejected;

    ServerDetection(
            SocketConnector connector, Endpoint endpoint, Dialer.@Nullable Security tls, ConnectionHandler handler) {
        this.connector = connector;
        this.endpoint = endpoint;
        this.tls = tls;
        this.handler = handler;
    }

    void dialStele() {
        isRejected = false;
        connector.dialer.open(endpoint.host(), endpoint.port(), tls, this);
    }

    @Override
    public InetAddress chooseAddress(List<InetAddress> addresses) {
        if (address == null) {
            address = handler.chooseAddress(addresses);
        }
        return address;
    }

    @Override
    public void onDialling(Runnable giveUp) {
        handler.onDialling(giveUp);
    }

    @Override
    public void onHandshakeProgress(boolean isReceived) {
        handler.onHandshakeProgress(isReceived);
    }

    @Override
    public void onConnected(ServerConnection connection, ServerIdentity server) {
        isStele = true;
        if (candidate != null) {
            candidate.loop.execute(Objects.requireNonNull(candidate.link)::close);
        }
        handler.onConnected(connection, server);
    }

    @Override
    public void onClosed(String text) {
        if (isStele) {
            handler.onClosed(text);
        } else if (candidate != null) {
            candidate.loop.execute(() -> Objects.requireNonNull(candidate).decide(text));
        } else if (isRejected && !connector.isClosing()) {
            dialEtcd(text);
        } else {
            handler.onClosed(text);
        }
    }

    @Override
    public void onProtocolRejected() {
        isRejected = true;
    }

    private void dialEtcd(String rejection) {
        EtcdTransport etcd;
        EtcdTransport.Target target;
        try {
            etcd = connector.etcd();
            target = etcd == null ? null : target();
        } catch (RuntimeException | ServiceConfigurationError | LinkageError e) {
            handler.onClosed(rejection + "; cannot try etcd's protocol: " + e);
            return;
        }
        if (etcd == null) {
            handler.onClosed(rejection + "; if the server is etcd, add the dependency io.stele:stele-client-etcd");
            return;
        }
        // Watches keep their state on one thread. Requests may use any, and save two thread switches on gRPC's own.
        EventLoop loop = handler.carriesRequests() ? etcd : connector;
        etcd.open(Objects.requireNonNull(target), loop, new Candidate(loop, rejection));
    }

    private EtcdTransport.Target target() {
        TlsSetup setup = connector.settings.tlsOrDefault();
        String host = endpoint.isUnix() ? "localhost" : endpoint.host();
        return new EtcdTransport.Target(
                socketAddress(),
                endpoint.isUnix() ? host : endpoint.toString(),
                tls == null ? null : () -> setup.newJdkEngine(host, Math.max(0, endpoint.port())),
                connector.settings.connectTimeoutNs,
                handler.carriesStreams());
    }

    private SocketAddress socketAddress() {
        if (endpoint.isUnix()) {
            return UnixDomainSocketAddress.of(endpoint.host());
        }
        return address == null // the host is an IP address
                ? new InetSocketAddress(endpoint.host(), endpoint.port())
                : new InetSocketAddress(address, endpoint.port());
    }

    @Override
    public void onTimeline(ServerIdentity server) {
        handler.onTimeline(server);
    }

    @Override
    public void onSending(long nowNs) {
        handler.onSending(nowNs);
    }

    @Override
    public void onSent(long correlationId) {
        handler.onSent(correlationId);
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        handler.onReply(buffer, offset, length);
    }

    @Override
    public void onBusy() {
        handler.onBusy();
    }

    @Override
    public void onRepliesRead() {
        if (isStele) {
            handler.onRepliesRead();
        }
    }

    @Override
    public void onUnsent(long correlationId) {
        handler.onUnsent(correlationId);
    }

    @Override
    public boolean onGoodbye(String text) {
        return handler.onGoodbye(text);
    }

    @Override
    public void onTlsFailure(String text) {
        handler.onTlsFailure(text);
    }

    /** A gRPC connection, which the handler gets only once the server is known not to be Stele. */
    private final class Candidate implements Network.Receiver {
        private final EventLoop loop;
        private final String rejection;
        private Network.@Nullable Link link;
        private Network.@Nullable Server server;
        private @Nullable LinkConnection accepted;
        private boolean isClosed;

        Candidate(EventLoop loop, String rejection) {
            this.loop = loop;
            this.rejection = rejection;
        }

        @Override
        public void onOpen(Network.Link opened, Network.Server identity) {
            link = opened;
            server = identity;
            candidate = this;
            connector.execute(() -> {
                if (!connector.isClosing()) {
                    dialStele();
                }
            });
        }

        void decide(String text) {
            if (isRejected && !isClosed) {
                accepted = new LinkConnection(loop, connector.settings.scheduler, handler, true);
                accepted.onOpen(Objects.requireNonNull(link), Objects.requireNonNull(server));
            } else {
                Objects.requireNonNull(link).close();
                handler.onClosed(text);
            }
        }

        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            Objects.requireNonNull(accepted).onReply(buffer, offset, length);
        }

        @Override
        public void onReceiving(long correlationId) {
            Objects.requireNonNull(accepted).onReceiving(correlationId);
        }

        @Override
        public void onLowerRevision() {
            if (accepted != null) {
                accepted.onLowerRevision();
            }
        }

        @Override
        public boolean onGoodbye(String text) {
            return accepted != null && accepted.onGoodbye(text);
        }

        @Override
        public void onClosed(String text) {
            isClosed = true;
            if (accepted != null) {
                accepted.onClosed(endpoint + ": " + text);
            } else if (link == null) {
                handler.onClosed(rejection + "; with etcd's protocol: " + text);
            }
        }
    }
}
