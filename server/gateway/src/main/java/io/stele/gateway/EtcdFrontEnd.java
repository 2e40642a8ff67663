package io.stele.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.gateway.port.GatewayThreads;
import io.stele.gateway.port.HeldConnection;
import io.stele.gateway.port.Http1Protocol;
import io.stele.gateway.port.Http2Protocol;
import io.stele.transport.frontend.FrontEnd;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.frontend.SampleClient;
import io.stele.transport.server.port.PortProtocol;
import io.stele.transport.server.port.PortUse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Serves etcd's v3 API on a node's client ports, over gRPC and as JSON over HTTP. It is stateless: each request becomes
 * one or more native requests, whose replies are translated into etcd's responses.
 *
 * <p>It loads on its own thread while the node opens, and the member reports readiness only afterwards. Connections
 * that arrive earlier wait on the gateway's threads.
 */
public final class EtcdFrontEnd implements FrontEnd {
    /** Hands a connection to the gateway once that has loaded. */
    private interface Adoption {
        void adopt(Gateway gateway, Channel channel, ByteBuf received);
    }

    private final Http1Protocol http = new Http1Protocol(
            (channel, received) -> move(channel, received, (gateway, moved, bytes) -> gateway.adoptHttp(moved, bytes)));
    private final Http1Protocol metrics = new Http1Protocol((channel, received) ->
            move(channel, received, (gateway, moved, bytes) -> gateway.adoptMetrics(moved, bytes)));
    private final Executor opener;
    private GatewayThreads threads;
    private CompletableFuture<Gateway> opening;
    private boolean isClosed;
    private volatile BooleanSupplier lacksState = () -> false;
    private volatile BooleanSupplier followsEtcd = () -> false;

    public EtcdFrontEnd() {
        this(task -> new DefaultThreadFactory("stele-etcd-start", true)
                .newThread(task)
                .start());
    }

    /** {@code opener} loads the gateway, and must use another thread than its caller's. */
    EtcdFrontEnd(Executor opener) {
        this.opener = opener;
    }

    @Override
    public void preload() {
        MessageClasses.load();
    }

    @Override
    public List<PortProtocol> protocols(PortUse use) {
        Http2Protocol http2 = new Http2Protocol((channel, received) -> {
            Adoption adoption = (gateway, moved, bytes) -> gateway.adoptHttp2(moved, bytes, use);
            // etcd's clients use every member that they can connect to, and repeat no refused write elsewhere.
            if (use != PortUse.METRICS && followsEtcd.getAsBoolean()) {
                move(
                        channel,
                        received,
                        (gateway, moved, bytes) -> HeldConnection.hold(
                                moved, bytes, followsEtcd, () -> adoption.adopt(gateway, moved, bytes)));
            } else if (use != PortUse.METRICS && lacksState.getAsBoolean()) {
                refuse(channel, received);
            } else {
                move(channel, received, adoption);
            }
        });
        return switch (use) {
            case CLIENTS, HTTP -> List.of(http2, http);
            case CLIENTS_WITHOUT_HTTP -> List.of(http2);
            case METRICS -> List.of(http2, metrics);
            case MEMBERS -> List.of();
        };
    }

    @Override
    public synchronized void start(FrontEndContext context) {
        GatewayThreads started = new GatewayThreads(context.link());
        threads = started;
        lacksState = context.lacksState();
        followsEtcd = context.followsEtcd();
        started.start();
        opening = CompletableFuture.supplyAsync(
                () -> {
                    MessageClasses.load();
                    return new Gateway(context, started);
                },
                opener);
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
                    // awaitReady reports the failure
                    opened == null ? null : opened.exceptionally(failed -> null).join();
            CloseHelper.closeAll(gateway, threads::end);
        }
    }
}
