package io.stele.perf.kubernetes;

import static io.stele.perf.target.EtcdRequests.guarded;
import static io.stele.perf.target.EtcdRequests.put;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.CompactionResponse;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.perf.load.Access;
import io.stele.perf.load.GrpcAnswer;
import java.util.concurrent.CompletableFuture;

/** The requests that kube-apiserver sends to its store. */
final class ApiServer implements AutoCloseable {

    private final ManagedChannel channel;
    private final KVGrpc.KVStub kv;

    ApiServer(String endpoint, Access access) {
        channel = access.loadChannel(endpoint).build();
        kv = KVGrpc.newStub(channel);
    }

    WatchGrpc.WatchStub watch() {
        return WatchGrpc.newStub(channel);
    }

    /** Creates the key if it does not exist. */
    CompletableFuture<TxnResponse> create(ByteString key, ByteString value, long lease) {
        return txn(guarded(key, 0, put(key, value, lease)).clearFailure());
    }

    /** Succeeds only if the key is unchanged; otherwise returns its current value. */
    CompletableFuture<TxnResponse> update(ByteString key, long revision, ByteString value, long lease) {
        return txn(guarded(key, revision, put(key, value, lease)));
    }

    CompletableFuture<TxnResponse> delete(ByteString key, long revision) {
        var delete = DeleteRangeRequest.newBuilder().setKey(key);
        return txn(guarded(key, revision, RequestOp.newBuilder().setRequestDeleteRange(delete)));
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest.Builder request) {
        return GrpcAnswer.of(kv::txn, request.build());
    }

    /** {@code limit} and {@code revision}: 0 for none. */
    CompletableFuture<RangeResponse> list(ByteString from, ByteString end, long limit, long revision) {
        var request = RangeRequest.newBuilder().setKey(from).setRangeEnd(end);
        return GrpcAnswer.of(
                kv::range, request.setLimit(limit).setRevision(revision).build());
    }

    CompletableFuture<LeaseGrantResponse> grant(long id, long seconds) {
        return GrpcAnswer.of(
                LeaseGrpc.newStub(channel)::leaseGrant,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    /** API servers use this key to agree on which of them compacts, and to which revision. */
    CompletableFuture<TxnResponse> claimCompaction(ByteString key, long version, long revision) {
        TxnRequest.Builder txn = guarded(key, 0, put(key, ByteString.copyFromUtf8(String.valueOf(revision)), 0));
        txn.getCompareBuilder(0).setTarget(Compare.CompareTarget.VERSION).setVersion(version);
        return txn(txn);
    }

    CompletableFuture<CompactionResponse> compact(long revision) {
        return GrpcAnswer.of(
                kv::compact,
                CompactionRequest.newBuilder().setRevision(revision).build());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
