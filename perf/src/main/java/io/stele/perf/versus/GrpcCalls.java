package io.stele.perf.versus;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.client.Bytes;
import io.stele.gateway.authpb.Permission;
import io.stele.gateway.etcdserverpb.AuthEnableRequest;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleAddRequest;
import io.stele.gateway.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.gateway.etcdserverpb.AuthUserGrantRoleRequest;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.perf.load.Access;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Store;
import io.stele.perf.target.EtcdStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Single blocking gRPC calls to one member. A failure is thrown. */
@SuppressWarnings("CheckReturnValue")
final class GrpcCalls implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 600;
    private static final long LEASE_TTL_SECONDS = 3600;
    private static final int TXN_OPERATIONS_MAX = 128;

    private final ManagedChannel channel;
    private final EtcdStore store;

    GrpcCalls(String endpoint, Access access) {
        channel = access.channel(endpoint).build();
        store = new EtcdStore(List.of(endpoint), only -> channel, Duration.ofSeconds(TIMEOUT_SECONDS));
    }

    EtcdStore store() {
        return store;
    }

    /** Grants the lease, and puts every key with it. */
    void putWithLease(LoadKeys keys, long lease) {
        Store.await(store.grant(lease, LEASE_TTL_SECONDS));
        byte[] key = keys.newKey();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (long n = 0; n < keys.keyCount(); n++) {
            keys.number(key, n);
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFrom(key))
                    .setValue(ByteString.copyFrom(keys.values(), keys.valueOffset(n), keys.valueLength()))
                    .setLease(lease);
            if (txn.getSuccessCount() == TXN_OPERATIONS_MAX || n == keys.keyCount() - 1) {
                store.call(KVGrpc.getTxnMethod(), txn.build());
                txn.clear();
            }
        }
    }

    void saveSnapshot(Path file) throws IOException {
        var maintenance = MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        try (OutputStream out = Files.newOutputStream(file)) {
            for (var pieces = maintenance.snapshot(SnapshotRequest.getDefaultInstance()); pieces.hasNext(); ) {
                pieces.next().getBlob().writeTo(out);
            }
        }
    }

    /** The user may read and write the keys under the prefix, and no others. */
    void enableAuth(String user, String password, Bytes prefix) {
        var auth = AuthGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        for (String name : List.of("root", user)) {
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
        var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(user);
        grant.getPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(ByteString.copyFrom(prefix.toArray()))
                .setRangeEnd(ByteString.copyFrom(prefix.prefixEnd().toArray()));
        auth.roleGrantPermission(grant.build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    void addMember(String peerUrl) {
        store.call(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
    }

    void removeMember(long memberId) {
        store.call(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(memberId).build());
    }

    long count(LoadKeys keys) {
        var request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(keys.from()))
                .setRangeEnd(ByteString.copyFrom(keys.to()));
        return store.call(KVGrpc.getRangeMethod(), request.setCountOnly(true).build())
                .getCount();
    }

    long term() {
        return store.status().getRaftTerm();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
