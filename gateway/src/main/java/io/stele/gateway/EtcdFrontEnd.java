package io.stele.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.gateway.port.GatewayThreads;
import io.stele.gateway.port.Http1Protocol;
import io.stele.gateway.port.Http2Protocol;
import io.stele.transport.client.FrontEnd;
import io.stele.transport.client.FrontEndContext;
import io.stele.transport.client.PortProtocol;
import io.stele.transport.client.PortUse;
import io.stele.transport.client.SampleClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.agrona.CloseHelper;

/**
 * etcd's v3 API on a node's client ports: gRPC, and JSON over HTTP. Stateless: each request becomes one or more of the
 * node's own, and what is made of the answers is etcd's to the letter.
 *
 * <p>It loads on a thread of its own while the node opens, and the member reports readiness only afterwards.
 * Connections that come earlier wait on the gateway's threads.
 */
public final class EtcdFrontEnd implements FrontEnd {
    /** What becomes of a connection once the gateway is there. */
    private interface Adoption {
        void adopt(Gateway gateway, Channel channel, ByteBuf received);
    }

    private final Http1Protocol http = new Http1Protocol(
            (channel, received) -> move(channel, received, (gateway, moved, bytes) -> gateway.adoptHttp(moved, bytes)));
    private final Http1Protocol metrics = new Http1Protocol((channel, received) ->
            move(channel, received, (gateway, moved, bytes) -> gateway.adoptMetrics(moved, bytes)));
    private final Executor opener;
    private CompletableFuture<Void> warmingUp = CompletableFuture.completedFuture(null);
    private GatewayThreads threads;
    private CompletableFuture<Gateway> opening;
    private boolean isClosed;

    public EtcdFrontEnd() {
        this(task -> new DefaultThreadFactory("stele-etcd-start", true)
                .newThread(task)
                .start());
    }

    /** {@code opener}: runs what loads the gateway, and must not do so on the thread that asks for it. */
    EtcdFrontEnd(Executor opener) {
        this.opener = opener;
    }

    @Override
    public synchronized void preload() {
        warmingUp = CompletableFuture.runAsync(WarmUp::run, opener);
    }

    @Override
    public List<PortProtocol> protocols(PortUse use) {
        Http2Protocol http2 = new Http2Protocol((channel, received) ->
                move(channel, received, (gateway, moved, bytes) -> gateway.adoptHttp2(moved, bytes, use)));
        return switch (use) {
            case CLIENTS, HTTP -> List.of(http2, http);
            case CLIENTS_WITHOUT_HTTP -> List.of(http2);
            case METRICS -> List.of(http2, metrics);
            case MEMBERS -> List.of();
        };
    }

    @Override
    public synchronized void start(FrontEndContext context) {
        GatewayThreads started = new GatewayThreads(context.link().ioHandlers());
        threads = started;
        started.start();
        opening = warmingUp.thenApplyAsync(warm -> new Gateway(context, started), opener);
    }

    @Override
    public List<SampleClient> sampleClients(long seed) {
        return List.of(new GrpcSampleClient(seed));
    }

    @Override
    public void awaitReady() {
        try {
            opening().join();
        } catch (CompletionException e) {
            throw new IllegalStateException("failed to start the gRPC and HTTP gateway: " + e.getCause(), e.getCause());
        }
    }

    private synchronized CompletableFuture<Gateway> opening() {
        return opening;
    }

    private synchronized void move(Channel channel, ByteBuf received, Adoption adoption) {
        if (opening == null || isClosed) {
            refuse(channel, received);
            return;
        }
        CompletableFuture<Gateway> opened = opening;
        threads.move(channel, received, (moved, bytes) -> {
            var unused = opened.whenCompleteAsync(
                    (gateway, failure) -> {
                        if (failure == null && moved.isActive()) {
                            adoption.adopt(gateway, moved, bytes);
                        } else {
                            refuse(moved, bytes);
                        }
                    },
                    moved.eventLoop());
        });
    }

    private static void refuse(Channel channel, ByteBuf received) {
        received.release();
        var unused = channel.close();
    }

    @Override
    public void close() {
        CompletableFuture<Gateway> opened;
        synchronized (this) {
            isClosed = true;
            opened = opening;
        }
        if (threads != null) {
            Gateway gateway =
                    opened == null ? null : opened.exceptionally(failed -> null).join(); // see awaitReady
            CloseHelper.closeAll(gateway, threads::end);
        }
    }
}
