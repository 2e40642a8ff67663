package io.stele.transport.server.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.protocol.PrintableText;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.limit.ConnectionTurns;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.socket.NetworkThreads;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.TlsContext;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that run TLS handshakes, and the state that the handshakes of a link share. A link without TLS has none.
 * It also closes established connections when their client certificate is revoked.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of a write or a close arrives as an event
final class TlsAcceptor implements AutoCloseable {
    /** The native memory of an engine and its buffers during the handshake. Together they may take one share. */
    private static final int HANDSHAKE_BYTES = 64 * 1024;

    private static final int THREADS_MAX = 4;

    private final NettyClientLink link;
    private final NetworkThreads threads;
    private final ConnectionTurns<TlsHandshake> clientTurns;
    private final ConnectionTurns<TlsHandshake> peerTurns =
            new ConnectionTurns<>(ClientLinkContext.PEER_CONNECTIONS_MAX);
    private final Set<TlsHandshake> unfinished = ConcurrentHashMap.newKeySet();
    private final Map<Channel, TlsContext> revocable = new ConcurrentHashMap<>();
    /** For the DNS lookups that check a peer's address against its certificate. */
    private final ThreadPoolExecutor resolver = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(2 * ClientLinkContext.PEER_CONNECTIONS_MAX),
            new DefaultThreadFactory("stele-tls-dns", true));

    TlsAcceptor(NettyClientLink link) {
        this.link = link;
        clientTurns = new ConnectionTurns<>((int) Math.max(1, link.memory().shareBytes() / HANDSHAKE_BYTES));
        int count = Math.max(1, Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors() / 4));
        threads = new NetworkThreads("stele-tls", count, link.context().useEpoll);
        threads.start();
        resolver.allowCoreThreadTimeOut(true);
    }

    Channel listen(ListenPoint point, NetworkThreads acceptThreads) {
        point.security().tls().onRevocation(() -> revocable.forEach(this::closeIfRevoked));
        return Listener.bind(link, point, acceptThreads, threads.group(), channel -> {
            TlsHandshake handshake = new TlsHandshake(link, this, point, channel);
            unfinished.add(handshake);
            channel.pipeline().addLast(handshake);
        });
    }

    ConnectionTurns<TlsHandshake> turns(ListenPoint point) {
        return point.isPeerPort() ? peerTurns : clientTurns;
    }

    ExecutorService resolver() {
        return resolver;
    }

    void onFinished(TlsHandshake handshake) {
        unfinished.remove(handshake);
    }

    void watchForRevocation(Channel channel, TlsContext tls) {
        if (tls.settings().crlFile() != null) {
            revocable.put(channel, tls);
            channel.closeFuture().addListener(closed -> revocable.remove(channel));
            closeIfRevoked(channel, tls); // the list may have changed during the handshake
        }
    }

    private void closeIfRevoked(Channel channel, TlsContext tls) {
        List<X509Certificate> chain = ChannelCaller.certificates(channel);
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null && tls.isRevoked(chain) && revocable.remove(channel) != null) {
            link.goodbye(
                    GoodbyeReason.UNAUTHENTICATED,
                    channel,
                    PrintableText.of(Certificates.describe(chain.get(0)) + " is revoked by "
                            + tls.settings().crlFile()));
            first.close(); // bypasses the protocol's handlers, which would let open streams finish
        }
    }

    void abortHandshakes() {
        unfinished.forEach(TlsHandshake::abort);
    }

    @Override
    public void close() {
        resolver.shutdownNow();
        threads.close();
    }
}
