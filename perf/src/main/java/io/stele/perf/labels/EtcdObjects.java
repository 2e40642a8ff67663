package io.stele.perf.labels;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.stele.client.Bytes;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.perf.load.Access;
import io.stele.perf.load.GrpcAnswer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Objects under one prefix in etcd, where a label query lists them all and filters in the client. */
final class EtcdObjects implements AutoCloseable {
    private static final int FLOW_CONTROL_WINDOW = 8 << 20;
    private static final long TIMEOUT_SECONDS = 120;

    private final ManagedChannel channel;
    private final String prefix;
    private final LabelledObjects objects;

    EtcdObjects(String endpoint, String prefix, LabelledObjects objects) {
        this.prefix = prefix;
        this.objects = objects;
        channel = Access.PLAINTEXT
                .channel(endpoint)
                .directExecutor()
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    CompletableFuture<?> put(int object) {
        var kv = KVGrpc.newStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return GrpcAnswer.of(
                kv::put,
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(LabelledObjects.key(prefix, object)))
                        .setValue(UnsafeByteOperations.unsafeWrap(objects.value(object)))
                        .build());
    }

    /** Counts the objects of an app. It compares the label's bytes and parses nothing, which favours etcd. */
    int listAndFilter(int app, int pageSize) {
        ByteString name = ByteString.copyFromUtf8(LabelledObjects.appName(app));
        int offset = LabelledObjects.appOffset();
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFrom(Bytes.of(prefix).prefixEnd().toArray()))
                .setLimit(pageSize);
        int matches = 0;
        while (true) {
            RangeResponse page = KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .range(request.build());
            for (KeyValue pair : page.getKvsList()) {
                matches += pair.getValue().substring(offset).startsWith(name) ? 1 : 0;
            }
            if (!page.getMore()) {
                return matches;
            }
            request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1])));
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
