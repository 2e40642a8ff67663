package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.stele.protocol.PrintableText;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.limit.AcceptedSocket;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.server.port.PeerPortRefusal;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.ClientCertificates;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsFailures;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * A connection to a TLS port, from accept until its handshake is complete, on a thread of {@link TlsAcceptor}. A silent
 * connection has no TLS engine. The client has a deadline for its first bytes and one for the handshake, and none
 * while it waits for its turn.
 *
 * <pre>
 *   during the handshake:  socket - TlsHandshake - SslHandler - HeldReads - Outcome
 *   afterwards:            socket - SslHandler - HeldReads - ClientConnection, or another protocol's handlers
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of a write or a close arrives as an event
final class TlsHandshake extends ChannelDuplexHandler {
    /** The first byte of every TLS connection: the type of a handshake record. */
    static final byte FIRST_BYTE = 22;

    /** How long a rejected client has to read the reason. Closing at once could reset the connection first. */
    private static final long LINGER_MS = 1000;

    private enum State {
        /** Nothing has arrived. */
        SILENT,
        /** The first bytes wait for their turn. */
        QUEUED,
        /** The TLS handler has the connection. */
        NEGOTIATING,
        /** Input is discarded until the client closes. */
        REJECTED,
        /** Handed over or closed. */
        FINISHED
    }

    private final NettyClientLink link;
    private final TlsAcceptor acceptor;
    private final ListenPoint point;
    private final Channel channel;
    private final InetAddress address;
    private final ArrayDeque<ByteBuf> queued = new ArrayDeque<>(1);
    private final Outcome outcome = new Outcome();
    private State state = State.SILENT;
    private ChannelHandlerContext context;
    private Future<?> deadline;

    TlsHandshake(NettyClientLink link, TlsAcceptor acceptor, ListenPoint point, Channel channel) {
        this.link = link;
        this.acceptor = acceptor;
        this.point = point;
        this.channel = channel;
        address = AcceptedSocket.hostOf(channel.remoteAddress());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext value) {
        context = value;
        channel.pipeline().addLast(outcome);
        startDeadline();
        String refusal = AcceptedSocket.of(channel).refusal;
        if (refusal != null) {
            link.goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, channel, refusal);
            abort();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext unused) {
        state = State.FINISHED;
        deadline.cancel(false);
        queued.forEach(ByteBuf::release);
        queued.clear();
        endTurn();

        acceptor.onFinished(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        switch (state) {
            case SILENT -> onFirstBytes(bytes);
            case QUEUED -> queued.add(bytes);
            case NEGOTIATING -> context.fireChannelRead(bytes);
            case REJECTED, FINISHED -> bytes.release();
        }
    }

    /** The TLS handler closes the connection after its alert; {@link #reject} does so a little later instead. */
    @Override
    public void close(ChannelHandlerContext unused, ChannelPromise promise) {
        channel.closeFuture().addListener(closed -> promise.trySuccess());
    }

    /** Closes the connection now. Any thread. */
    void abort() {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }

    private void onFirstBytes(ByteBuf bytes) {
        if (bytes.getByte(bytes.readerIndex()) == FIRST_BYTE) {
            state = State.QUEUED;
            deadline.cancel(false);
            queued.add(bytes);
            channel.config().setAutoRead(false);
            if (acceptor.turns(point).acquire(this, address)) {
                negotiate();
            }
        } else if (point.security().allowsPlaintext()) {
            channel.config().setAutoRead(false);
            channel.pipeline().addAfter(context.name(), null, new HeldReads());
            context.fireChannelRead(bytes);
            handOver();
        } else {
            ByteBuf refusal = point.isPeerPort() ? PeerPortRefusal.reply(bytes) : null;
            context.writeAndFlush(
                    refusal == null ? PlaintextRefusal.reply(bytes, channel.alloc(), link.context()) : refusal);
            bytes.release();
            reject("the client sent plaintext to a TLS port; it must use an https:// URL");
        }
    }

    private void negotiate() {
        if (state != State.QUEUED) {
            return;
        }
        state = State.NEGOTIATING;
        startDeadline();
        try {
            TlsContext tls = point.security().tls();
            SslHandler handler = point.isPeerPort()
                    ? tls.newPeerHandler(channel.alloc())
                    : tls.newServerHandler(channel.alloc(), address, queued.peek());
            handler.setHandshakeTimeoutMillis(0);
            channel.pipeline().addAfter(context.name(), null, new HeldReads()).addAfter(context.name(), null, handler);
        } catch (TlsException e) {
            onFailure(e);
            return;
        }
        // Auto-read stays off: the TLS handler asks for each read that the handshake needs.
        while (!queued.isEmpty()) {
            context.fireChannelRead(queued.poll());
        }
        context.fireChannelReadComplete();
    }

    private void onNegotiated() {
        if (state != State.NEGOTIATING || !channel.isActive()) {
            return;
        }
        TlsContext tls = point.security().tls();
        TlsSettings settings = tls.settings();
        try {
            List<X509Certificate> chain = settings.requiresClientCertificate() ? clientChain() : List.of();
            if (point.isPeerPort() && !chain.isEmpty()) {
                tls.verifyPeer(chain);
            }
            ChannelCaller.onHandshake(
                    channel, settings.clientCertAuth() ? Certificates.commonName(chain.get(0)) : "", chain);
            acceptor.watchForRevocation(channel, tls);
            if (!point.isPeerPort() && !chain.isEmpty()) {
                watchForExpiry(tls, chain.get(0));
            }
            if (point.isPeerPort() && !chain.isEmpty() && !settings.skipClientSanVerification()) {
                checkPeerAddress(chain.get(0));
            } else {
                handOver();
            }
        } catch (SSLPeerUnverifiedException | CertificateException | TlsException | RejectedExecutionException e) {
            onFailure(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns the future that it was called on
    private void watchForExpiry(TlsContext tls, X509Certificate certificate) {
        ClientCertificates.Connection connection = tls.clients().onConnected(certificate, Instant.now());
        channel.closeFuture().addListener(closed -> connection.onClosed(Instant.now()));
    }

    private List<X509Certificate> clientChain() throws SSLPeerUnverifiedException {
        SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
        return Stream.of(engine.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
    }

    private void checkPeerAddress(X509Certificate certificate) {
        InetAddress remote = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        CompletableFuture.supplyAsync(() -> Certificates.coversRemoteAddress(certificate, remote), acceptor.resolver())
                .whenCompleteAsync(
                        (isCovered, failure) -> {
                            if (failure != null) {
                                onFailure(failure);
                            } else if (!isCovered) {
                                reject(PrintableText.of("the peer connects from " + remote.getHostAddress()
                                                + ", but its " + Certificates.describe(certificate) + " is for "
                                                + Certificates.hosts(certificate))
                                        + "; add the address to it or set --peer-skip-client-san-verification");
                            } else if (state == State.NEGOTIATING) {
                                handOver();
                            }
                        },
                        context.executor());
    }

    private void handOver() {
        channel.pipeline().remove(outcome).remove(this);
        link.serve(point, channel);
    }

    private void onFailure(Throwable cause) {
        if (cause instanceof IOException && !(cause instanceof SSLException)) {
            abort(); // the client went away, as TCP health checks do
        } else {
            reject(TlsFailures.describe(cause));
        }
    }

    private void reject(String cause) {
        if (state == State.REJECTED || state == State.FINISHED) {
            return;
        }
        state = State.REJECTED;
        String hint = point.isPeerPort() ? "; this is a peer port, so a client must use a client URL" : "";
        link.goodbye(GoodbyeReason.UNAUTHENTICATED, channel, "TLS handshake failed: " + cause + hint);
        deadline.cancel(false);
        deadline = context.executor().schedule(this::abort, LINGER_MS, TimeUnit.MILLISECONDS);
        context.executor()
                .execute(
                        () -> { // after the TLS handler has written its alert
                            ((DuplexChannel) channel).shutdownOutput();
                            channel.config().setAutoRead(true);
                        });
    }

    private void startDeadline() {
        deadline = context.executor().schedule(this::onTimeout, link.context().tlsTimeoutNs, TimeUnit.NANOSECONDS);
    }

    private void onTimeout() {
        link.goodbye(
                GoodbyeReason.HANDSHAKE_TIMEOUT,
                channel,
                "no TLS handshake within " + TimeUnit.NANOSECONDS.toMillis(link.context().tlsTimeoutNs) + " ms");
        abort();
    }

    private void endTurn() {
        TlsHandshake next = acceptor.turns(point).release(this, address);
        if (next != null) {
            next.channel.eventLoop().execute(next::negotiate);
        }
    }

    /** Receives what the TLS handler reports. */
    private final class Outcome extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext unused, Object event) {
            if (event instanceof SslHandshakeCompletionEvent completion) {
                if (completion.isSuccess()) {
                    context.executor().execute(TlsHandshake.this::onNegotiated); // once the handler has left its read
                } else {
                    onFailure(completion.cause());
                }
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
            onFailure(cause);
        }
    }
}
