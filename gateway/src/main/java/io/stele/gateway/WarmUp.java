package io.stele.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.grpc.GrpcServer;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.HeaderBudget;
import io.stele.gateway.port.PartialBudget;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadBudget;
import io.stele.gateway.wire.RangeWriter;
import io.stele.gateway.wire.WireMarshaller;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.client.FaceSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs gRPC calls in memory, so that the first client does not wait for the JVM to load and link their code. The calls
 * go to a server of their own: they reach neither the node nor the metrics.
 */
@SuppressWarnings("FutureReturnValueIgnored") // an embedded channel completes its writes at once
final class WarmUp {
    /** The second round finds its headers in the HPACK table, as most calls do. */
    static final int ROUNDS = 2;

    private static final int BUDGET_BYTES = 1 << 20;
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private static CompletableFuture<Void> started;

    private final RequestWriter writer = new RequestWriter();
    private final ReplyReader reader = new ReplyReader(1, 1);
    private final EmbeddedChannel client = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final Http2FrameWriter frames = new DefaultHttp2FrameWriter();
    private int streamId = 1;

    private WarmUp() {}

    /** Runs the calls on a thread of their own, once per process. The result completes when they have ended. */
    static synchronized CompletableFuture<Void> start() {
        if (started == null) {
            started = CompletableFuture.runAsync(WarmUp::run, task -> {
                Thread thread = new Thread(task, "stele-etcd-load");
                thread.setDaemon(true);
                thread.start();
            });
        }
        return started;
    }

    /** Returns the counters of the calls. */
    static MethodTable run() {
        loadMessageClasses();
        WarmUp warmUp = new WarmUp();
        try {
            return warmUp.callAll();
        } finally {
            warmUp.client.finishAndReleaseAll();
            warmUp.server.unsafe().close(warmUp.server.voidPromise());
            warmUp.server.finishAndReleaseAll();
        }
    }

    private static void loadMessageClasses() {
        KVGrpc.getServiceDescriptor();
        WatchGrpc.getServiceDescriptor();
        LeaseGrpc.getServiceDescriptor();
        ClusterGrpc.getServiceDescriptor();
        MaintenanceGrpc.getServiceDescriptor();
        AuthGrpc.getServiceDescriptor();
    }

    private MethodTable callAll() {
        MethodTable methods = new MethodTable(false);
        methods.addAll(List.of(
                Method.of(
                        WireMarshaller.of(KVGrpc.getPutMethod()), (put, answer) -> reply(writer.putHead(put), answer)),
                Method.of(
                        WireMarshaller.of(KVGrpc.getRangeMethod()),
                        (range, answer) -> reply(writer.range(range), answer)),
                Method.of(KVGrpc.getTxnMethod(), this::txn)));
        connect(methods);
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
        RangeRequest range = RangeRequest.newBuilder().setKey(KEY).build();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(KEY).setModRevision(1);
        txn.addSuccessBuilder().setRequestPut(put);
        txn.addFailureBuilder().setRequestRange(range);
        for (int round = 0; round < ROUNDS; round++) {
            call("Put", put);
            call("Range", range);
            call("Txn", txn.build());
        }
        return methods;
    }

    private void connect(MethodTable methods) {
        PartialRequests partial = new PartialBudget(BUDGET_BYTES, BUDGET_BYTES, System::nanoTime).open(server);
        GrpcServer.Budgets budgets = new GrpcServer.Budgets(
                partial,
                new UnreadBudget(BUDGET_BYTES).open(server),
                new HeaderBudget(BUDGET_BYTES).of(server),
                CallerGate.open(partial));
        new GrpcServer(methods, FaceSettings.DEFAULT, BUDGET_BYTES, server.eventLoop())
                .serve(server, budgets, Http2CodecUtil.connectionPrefaceBuf());
        ChannelHandlerContext out = client.pipeline().firstContext();
        frames.writeSettings(out, new Http2Settings(), out.newPromise());
        frames.writeSettingsAck(out, out.newPromise());
    }

    private void call(String name, MessageLite request) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("localhost")
                .path("/" + KVGrpc.SERVICE_NAME + "/" + name)
                .set("content-type", "application/grpc")
                .set("grpc-timeout", "1M");
        byte[] message = request.toByteArray();
        ByteBuf data = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
        ChannelHandlerContext out = client.pipeline().firstContext();
        frames.writeHeaders(out, streamId, headers, 0, false, out.newPromise());
        frames.writeData(out, streamId, data, 0, true, out.newPromise());
        streamId += 2;
        client.flush();
        ByteBuf packet = server.alloc().directBuffer();
        for (ByteBuf piece = client.readOutbound(); piece != null; piece = client.readOutbound()) {
            packet.writeBytes(piece);
            piece.release();
        }
        server.writeInbound(packet);
        server.runPendingTasks();
        server.releaseOutbound();
    }

    /** Like the node, this replies after the request has been read. */
    private void reply(RequestWriter request, ResponseSink<WireMessage> answer) {
        RangeWriter response = new RangeWriter(ByteBufAllocator.DEFAULT);
        WireMessage message = response.end(reader.header(request.length(), 1), false, 0);
        server.eventLoop().execute(() -> answer.reply(message));
    }

    private void txn(TxnRequest request, ResponseSink<TxnResponse> answer) {
        TxnResponse response = TxnResponse.newBuilder()
                .setHeader(reader.header(writer.txn(request).length(), 1))
                .build();
        server.eventLoop().execute(() -> answer.reply(response));
    }
}
