package io.stele.perf.target;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.perf.load.Completion;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.GrpcAnswer;
import io.stele.perf.load.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A gRPC channel to one member for each client, with one stream for its keep-alives and one for its watches. A broken
 * connection shows as the loss of those.
 *
 * @param builders one for each endpoint, so that its channels share a TLS context and a login
 */
record EtcdFleet(List<String> endpoints, List<? extends ManagedChannelBuilder<?>> builders) implements FleetDialer {
    private record Channel(ManagedChannel channel, EtcdLoadClient streams) implements Connection {
        @Override
        public CompletableFuture<?> grant(long lease, long ttlSeconds) {
            var request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds);
            return GrpcAnswer.of(LeaseGrpc.newStub(channel)::leaseGrant, request.build());
        }

        @Override
        public void keepAlive(long lease, Completion completion) {
            streams.keepAlive(lease, completion);
        }

        @Override
        public CompletableFuture<?> put(byte[] key, byte[] value, long lease) {
            var request = PutRequest.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(key))
                    .setValue(UnsafeByteOperations.unsafeWrap(value))
                    .setLease(lease);
            return GrpcAnswer.of(KVGrpc.newStub(channel)::put, request.build());
        }

        @Override
        public CompletableFuture<?> watch(Watcher watcher) {
            return streams.watch(watcher);
        }

        @Override
        public CompletableFuture<?> close() {
            channel.shutdownNow();
            return CompletableFuture.completedFuture(null);
        }
    }

    @Override
    public Connection open(int endpoint, Consumer<String> onBroken) {
        ManagedChannel channel = builders.get(endpoint).build();
        return new Channel(channel, new EtcdLoadClient(channel, Duration.ZERO));
    }

    @Override
    public boolean failsOver() {
        return false;
    }

    @Override
    public int socketsPerClient() {
        return 1;
    }

    @Override
    public void close() {
        // the target owns the threads
    }
}
