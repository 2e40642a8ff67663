package io.stele.perf.target;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.GrpcAnswer;
import io.stele.protocol.ApiError;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A channel's keep-alives. They share one stream, as in etcd's own client. */
final class EtcdKeepAlives implements StreamObserver<LeaseKeepAliveResponse> {
    private static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> ONCE =
            LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();

    private final ManagedChannel channel;
    /** A renewal that is still unanswered stands for later ones of its lease. */
    private final Map<Long, GrpcAnswer<LeaseKeepAliveResponse>> unanswered = new ConcurrentHashMap<>();

    private StreamObserver<LeaseKeepAliveRequest> stream;
    private boolean isOpen;

    EtcdKeepAlives(ManagedChannel channel) {
        this.channel = channel;
    }

    synchronized CompletableFuture<LeaseKeepAliveResponse> renew(long lease) {
        var answer = unanswered.computeIfAbsent(lease, id -> new GrpcAnswer<>());
        if (!isOpen) {
            isOpen = true;
            stream = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
        }
        stream.onNext(request(lease));
        return answer;
    }

    private static LeaseKeepAliveRequest request(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        var answer = unanswered.remove(response.getID());
        if (answer != null) {
            answer.complete(response);
        }
    }

    @Override
    public void onError(Throwable thrown) {
        endStream().forEach((lease, answer) -> {
            if (ApiError.needsNewToken(Status.fromThrowable(thrown).getDescription())) {
                // A stream keeps the token that it began with. A unary call renews the channel's.
                ClientCalls.asyncUnaryCall(channel.newCall(ONCE, CallOptions.DEFAULT), request(lease), answer);
            } else {
                answer.onError(thrown);
            }
        });
    }

    private synchronized Map<Long, GrpcAnswer<LeaseKeepAliveResponse>> endStream() {
        var lost = Map.copyOf(unanswered);
        unanswered.clear();
        isOpen = false;
        return lost;
    }

    @Override
    public void onCompleted() {
        onError(new BenchException("the server has ended the stream"));
    }
}
