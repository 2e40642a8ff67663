package io.stele.gateway;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.AuthenticateResponse;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseLeasesResponse;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.mvccpb.KeyValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake etcd with authentication, and the few keys and leases that an import needs. Its tokens expire after a few
 * calls, as a real etcd's do after a few minutes.
 */
final class EtcdWithUsers implements AutoCloseable {
    static final int KEYS = 200;
    static final int LEASES = 5;
    private static final int CALLS_PER_TOKEN = 4;
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The two errors with which etcd reports an outdated token. */
    private static final List<Status> REFUSALS = List.of(
            Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"),
            Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old"));

    final AtomicInteger tokenCount = new AtomicInteger();
    private final AtomicInteger callCount = new AtomicInteger();
    private final Server server;

    EtcdWithUsers() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Auth())
                .addService(ServerInterceptors.intercept(new Keys(), new Guard()))
                .addService(ServerInterceptors.intercept(new Leases(), new Guard()))
                .addService(new Maintenance())
                .build()
                .start();
    }

    int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static <T> void answer(StreamObserver<T> to, T answer) {
        to.onNext(answer);
        to.onCompleted();
    }

    private final class Guard implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean isGood = String.valueOf(tokenCount.get()).equals(headers.get(TOKEN))
                    && callCount.incrementAndGet() <= CALLS_PER_TOKEN;
            if (isGood) {
                return next.startCall(call, headers);
            }
            call.close(REFUSALS.get(tokenCount.get() % REFUSALS.size()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    private final class Auth extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> to) {
            if (!request.getPassword().equals("pass:word")) {
                to.onError(Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: authentication failed, invalid user ID or password")
                        .asException());
                return;
            }
            callCount.set(0);
            String token = String.valueOf(tokenCount.incrementAndGet());
            answer(to, AuthenticateResponse.newBuilder().setToken(token).build());
        }
    }

    private static final class Keys extends KVGrpc.KVImplBase {
        private final List<KeyValue> pairs = new ArrayList<>();

        Keys() {
            for (int i = 0; i < KEYS; i++) {
                pairs.add(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key/" + (1000 + i)))
                        .setValue(ByteString.copyFromUtf8("value"))
                        .setCreateRevision(2 + i)
                        .setModRevision(2 + i)
                        .setVersion(1)
                        .build());
            }
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> to) {
            RangeResponse.Builder response = RangeResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(KEYS + 1))
                    .setCount(KEYS);
            List<KeyValue> left = pairs.stream()
                    .filter(pair ->
                            ByteString.unsignedLexicographicalComparator().compare(pair.getKey(), request.getKey())
                                    >= 0)
                    .toList();
            int count = request.getCountOnly() ? 0 : (int) Math.min(left.size(), request.getLimit());
            answer(
                    to,
                    response.addAllKvs(left.subList(0, count))
                            .setMore(count < left.size())
                            .build());
        }
    }

    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> to) {
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
            for (int i = 1; i <= LEASES; i++) {
                response.addLeases(LeaseStatus.newBuilder().setID(i));
            }
            answer(to, response.build());
        }

        @Override
        public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> to) {
            answer(
                    to,
                    LeaseTimeToLiveResponse.newBuilder()
                            .setID(request.getID())
                            .setTTL(500)
                            .setGrantedTTL(600)
                            .build());
        }
    }

    /** The response of etcd 3.6.0 to a user who is not root. */
    private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> to) {
            to.onError(Status.PERMISSION_DENIED
                    .withDescription("etcdserver: permission denied")
                    .asException());
        }
    }
}
