package io.stele.perf.versus;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.VersionResult;
import io.stele.gateway.authpb.Permission;
import io.stele.gateway.etcdserverpb.AuthEnableRequest;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleAddRequest;
import io.stele.gateway.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.gateway.etcdserverpb.AuthUserGrantRoleRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Prepares a new cluster for the benchmark. */
public enum ClusterAdmin {
    STELE {
        @Override
        List<String> loadEndpoints(List<String> members, Access access) {
            for (String member : members) {
                try (SteleClient client = SteleClient.connect(access.context(List.of(member)))) {
                    client.blocking().get(PREFIX);
                    VersionResult version =
                            BlockingClient.await(client.maintenance().version());
                    if (version.clusterFeatureLevel() < version.memberFeatureLevel()) {
                        throw new BenchException("the feature level has not been raised");
                    }
                }
            }
            return members; // the client finds the leader
        }
    },
    ETCD {
        @Override
        List<String> loadEndpoints(List<String> members, Access access) {
            for (String member : members) {
                ManagedChannel channel = access.channel(member).build();
                try {
                    var status = MaintenanceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .status(StatusRequest.getDefaultInstance());
                    if (status.getLeader() == status.getHeader().getMemberId()) {
                        return List.of(member);
                    }
                } finally {
                    channel.shutdownNow();
                }
            }
            throw new BenchException("no leader");
        }
    };

    static final String USER = "bench";
    private static final Bytes PREFIX = Bytes.of("bench/");
    private static final long TIMEOUT_SECONDS = 20;

    /** Returns the endpoints through which load reaches the leader, or throws if the cluster is not ready. */
    abstract List<String> loadEndpoints(List<String> members, Access access);

    /** Both servers take this over gRPC. */
    @SuppressWarnings("CheckReturnValue") // failures are thrown
    static void enableAuth(String endpoint, Access access, String password) {
        ManagedChannel channel = access.channel(endpoint).build();
        try {
            var auth = AuthGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            for (String name : List.of("root", USER)) {
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
                auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser(name)
                        .setRole(name)
                        .build());
            }
            var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(USER);
            grant.getPermBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(ByteString.copyFrom(PREFIX.toArray()))
                    .setRangeEnd(ByteString.copyFrom(PREFIX.prefixEnd().toArray()));
            auth.roleGrantPermission(grant.build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }
}
