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
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.perf.load.Access;
import io.stele.perf.load.LoadKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Single blocking gRPC calls to one member. A failure is thrown. */
@SuppressWarnings("CheckReturnValue")
final class GrpcCalls implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 600;
    private static final long LEASE_TTL_SECONDS = 3600;
    private static final int TXN_OPERATIONS_MAX = 128;

    private final ManagedChannel channel;

    GrpcCalls(String endpoint, Access access) {
        channel = access.channel(endpoint).build();
    }

    void put(String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        kv().put(PutRequest.newBuilder().setKey(bytes).setValue(bytes).build());
    }

    void get(String key) {
        kv().range(RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build());
    }

    /** Grants a lease, puts every key with it, and returns its ID. */
    long putWithLease(LoadKeys keys) {
        long lease = leases().leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(LEASE_TTL_SECONDS).build())
                .getID();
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
                kv().txn(txn.build());
                txn.clear();
            }
        }
        return lease;
    }

    StatusResponse status() {
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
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
        members().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
    }

    void removeMember(long memberId) {
        members().memberRemove(MemberRemoveRequest.newBuilder().setID(memberId).build());
    }

    private ClusterGrpc.ClusterBlockingStub members() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    void revoke(long lease) {
        leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    long count(LoadKeys keys) {
        return kv().range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFrom(keys.from()))
                        .setRangeEnd(ByteString.copyFrom(keys.to()))
                        .setCountOnly(true)
                        .build())
                .getCount();
    }

    void delete(String from, String to) {
        kv().deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(to))
                .build());
    }

    /** Starts a compaction of the whole history. */
    void compact() {
        long revision = status().getHeader().getRevision();
        kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    long term() {
        return status().getRaftTerm();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
