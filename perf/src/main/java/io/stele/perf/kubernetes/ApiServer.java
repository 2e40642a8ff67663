package io.stele.perf.kubernetes;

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
import io.stele.gateway.etcdserverpb.PutRequest;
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
        return txn(TxnRequest.newBuilder().addCompare(unchangedSince(key, 0)).addSuccess(put(key, value, lease)));
    }

    /** Succeeds only if the key is unchanged; otherwise returns its current value. */
    CompletableFuture<TxnResponse> update(ByteString key, long revision, ByteString value, long lease) {
        return txn(TxnRequest.newBuilder()
                .addCompare(unchangedSince(key, revision))
                .addSuccess(put(key, value, lease))
                .addFailure(get(key)));
    }

    CompletableFuture<TxnResponse> delete(ByteString key, long revision) {
        return txn(TxnRequest.newBuilder()
                .addCompare(unchangedSince(key, revision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .addFailure(get(key)));
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest.Builder request) {
        return GrpcAnswer.of(kv::txn, request.build());
    }

    private static Compare unchangedSince(ByteString key, long revision) {
        return Compare.newBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setKey(key)
                .setModRevision(revision)
                .build();
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    private static RequestOp get(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key))
                .build();
    }

    /** {@code limit} and {@code revision}: 0 for none. */
    CompletableFuture<RangeResponse> list(ByteString from, ByteString end, long limit, long revision) {
        return GrpcAnswer.of(
                kv::range,
                RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(end)
                        .setLimit(limit)
                        .setRevision(revision)
                        .build());
    }

    CompletableFuture<RangeResponse> count(ByteString from, ByteString end) {
        return GrpcAnswer.of(
                kv::range,
                RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(end)
                        .setCountOnly(true)
                        .build());
    }

    CompletableFuture<LeaseGrantResponse> grant(long id, long seconds) {
        return GrpcAnswer.of(
                LeaseGrpc.newStub(channel)::leaseGrant,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    /** API servers use this key to agree on which of them compacts, and to which revision. */
    CompletableFuture<TxnResponse> claimCompaction(ByteString key, long version, long revision) {
        Compare untouched = Compare.newBuilder()
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.EQUAL)
                .setKey(key)
                .setVersion(version)
                .build();
        return txn(TxnRequest.newBuilder()
                .addCompare(untouched)
                .addSuccess(put(key, ByteString.copyFromUtf8(String.valueOf(revision)), 0))
                .addFailure(get(key)));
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
