package io.stele.perf.target;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The watches of one gRPC stream. The server creates them in order, and they end with the stream. */
final class EtcdWatches implements StreamObserver<WatchResponse> {
    private record Watcher(CompletableFuture<Void> created, LongConsumer stamps, Consumer<String> onLost) {}

    private final Queue<Watcher> uncreated = new ConcurrentLinkedQueue<>();
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final StreamObserver<WatchRequest> requests;

    EtcdWatches(ManagedChannel channel) {
        requests = WatchGrpc.newStub(channel).watch(this);
    }

    CompletableFuture<?> add(byte[] from, byte[] to, LongConsumer stamps, Consumer<String> onLost) {
        Watcher watcher = new Watcher(new CompletableFuture<>(), stamps, onLost);
        uncreated.add(watcher);
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder().setKey(ByteString.copyFrom(from)).setRangeEnd(ByteString.copyFrom(to));
        requests.onNext(request.build());
        return watcher.created;
    }

    @Override
    public void onNext(WatchResponse response) {
        if (response.getCreated()) {
            watchers.put(response.getWatchId(), uncreated.remove());
        }
        Watcher watcher = watchers.get(response.getWatchId());
        if (response.getCanceled()) {
            end(watcher, response.getCompactRevision() > 0 ? "compacted" : response.getCancelReason());
        } else if (response.getCreated()) {
            watcher.created.complete(null);
        }
        for (var event : response.getEventsList()) {
            ByteBuffer value = event.getKv().getValue().asReadOnlyByteBuffer();
            if (value.remaining() >= Long.BYTES) {
                watcher.stamps.accept(value.getLong());
            }
        }
    }

    @Override
    public void onError(Throwable thrown) {
        Stream.concat(uncreated.stream(), watchers.values().stream()).forEach(each -> end(each, Reason.of(thrown)));
    }

    @Override
    public void onCompleted() {
        onError(new BenchException("the server has ended the stream"));
    }

    private static void end(Watcher watcher, String reason) {
        watcher.created.completeExceptionally(new BenchException(reason));
        watcher.onLost.accept(reason);
    }
}
