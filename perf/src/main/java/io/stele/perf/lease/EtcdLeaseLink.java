package io.stele.perf.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.GrpcAnswer;
import io.stele.perf.load.Reason;
import io.stele.transport.ApiError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** etcd's leases over one channel; all of its keep-alives share one stream, as in etcd's own client. */
final class EtcdLeaseLink implements LeaseLink {
    private static final long CREATED_MAX_SECONDS = 30;

    private final LeasePlan plan;
    private final ManagedChannel channel;
    private final Map<Long, CompletableFuture<Long>> renewals = new ConcurrentHashMap<>();
    private StreamObserver<LeaseKeepAliveRequest> stream;
    private volatile Throwable lost;

    EtcdLeaseLink(LeasePlan plan, List<String> endpoints, Access access, int number) {
        this.plan = plan;
        channel = access.channel(endpoints.get(number % endpoints.size()))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        openStream();
    }

    private synchronized void openStream() {
        stream = LeaseGrpc.newStub(channel).leaseKeepAlive(new Told<>(this::onRenewed, this::onLost));
        renewals.keySet()
                .forEach(id -> stream.onNext(
                        LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    }

    /** A stream whose end is a failure. */
    private record Told<T>(Consumer<T> messages, Consumer<Throwable> end) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            messages.accept(message);
        }

        @Override
        public void onError(Throwable thrown) {
            end.accept(thrown);
        }

        @Override
        public void onCompleted() {}
    }

    @Override
    public CompletableFuture<Long> grant(int number, long ttl) {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(plan.firstId() + number)
                .setTTL(ttl)
                .build();
        return GrpcAnswer.of(LeaseGrpc.newStub(channel)::leaseGrant, request).thenApply(LeaseGrantResponse::getTTL);
    }

    @Override
    public CompletableFuture<Void> attach(int number) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(plan.key(number)))
                .setLease(plan.firstId() + number)
                .build();
        return GrpcAnswer.of(KVGrpc.newStub(channel)::put, request).thenApply(put -> null);
    }

    @Override
    public CompletableFuture<Long> keepAlive(int number) {
        // A slow server may still owe the reply to the previous renewal.
        CompletableFuture<Long> result =
                renewals.computeIfAbsent(plan.firstId() + number, id -> new CompletableFuture<>());
        if (lost != null) {
            result.completeExceptionally(lost);
            return result;
        }
        synchronized (this) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder()
                    .setID(plan.firstId() + number)
                    .build());
        }
        return result;
    }

    private void onRenewed(LeaseKeepAliveResponse response) {
        CompletableFuture<Long> renewal = renewals.remove(response.getID());
        if (renewal != null) {
            renewal.complete(response.getTTL());
        }
    }

    private void onLost(Throwable thrown) {
        if (ApiError.needsNewToken(Status.fromThrowable(thrown).getDescription())) {
            // A stream keeps the token that it began with. A unary call renews the channel's.
            var unused = term().whenComplete((term, failure) -> {
                if (failure == null) {
                    openStream();
                } else {
                    fail(failure);
                }
            });
        } else {
            fail(thrown);
        }
    }

    private void fail(Throwable thrown) {
        lost = thrown;
        renewals.values().forEach(renewal -> renewal.completeExceptionally(thrown));
    }

    @Override
    public CompletableFuture<Long> term() {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(plan.prefix()))
                .build();
        return GrpcAnswer.of(KVGrpc.newStub(channel)::range, request)
                .thenApply(range -> range.getHeader().getRaftTerm());
    }

    @Override
    public void watchDeletions(IntConsumer numbers) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        Consumer<WatchResponse> events = response -> {
            if (response.getCreated()) {
                created.complete(null);
            }
            response.getEventsList()
                    .forEach(event ->
                            numbers.accept(plan.number(event.getKv().getKey().toStringUtf8())));
        };
        byte[] end = plan.prefix().getBytes(StandardCharsets.US_ASCII);
        end[end.length - 1]++;
        StreamObserver<WatchRequest> watch =
                WatchGrpc.newStub(channel).watch(new Told<>(events, created::completeExceptionally));
        watch.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(plan.prefix()))
                        .setRangeEnd(ByteString.copyFrom(end))
                        .addFilters(WatchCreateRequest.FilterType.NOPUT))
                .build());
        try {
            created.orTimeout(CREATED_MAX_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new BenchException("cannot watch: " + Reason.of(e), e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
