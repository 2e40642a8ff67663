package io.stele.perf.target;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeResponse;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.perf.load.Completion;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Watcher;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * One gRPC channel. Keys and values are wrapped instead of copied, so they must not change until the response. Calls
 * bypass the generated stubs to avoid their allocations.
 */
final class EtcdLoadClient implements LoadClient {
    private static final int CLOSE_MAX_SECONDS = 5;

    private final ManagedChannel channel;
    private final EtcdKeepAlives keepAlives;
    private final long timeoutNs;
    private EtcdWatches watches;

    /** With a timeout of zero, calls have no deadline. */
    EtcdLoadClient(ManagedChannel channel, Duration timeout) {
        timeoutNs = timeout.toNanos();
        this.channel = channel;
        keepAlives = new EtcdKeepAlives(channel);
    }

    @Override
    public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
        var request = PutRequest.newBuilder().setKey(unsafeWrap(key)).setValue(unsafeWrap(values, offset, length));
        start(KVGrpc.getPutMethod(), request.build(), completion, put -> 1, put -> length);
    }

    @Override
    public void get(byte[] key, boolean serializable, Completion completion) {
        read(range(key).setSerializable(serializable), completion);
    }

    @Override
    public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
        TxnRequest.Builder txn = guarded(key, 0, unsafeWrap(values, offset, length));
        txn.getCompareBuilder(0).setResult(Compare.CompareResult.GREATER);
        commit(txn.build(), length, completion);
    }

    @Override
    public void cas(byte[] key, long revision, byte[] value, LongConsumer current, Completion completion) {
        TxnRequest request = guarded(key, revision, unsafeWrap(value)).build();
        ToLongFunction<TxnResponse> keys = txn -> {
            RangeResponse found = txn.getResponses(0).getResponseRange();
            long other = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
            current.accept(txn.getSucceeded() ? txn.getHeader().getRevision() : other);
            return txn.getSucceeded() ? 1 : 0;
        };
        start(KVGrpc.getTxnMethod(), request, completion, keys, txn -> txn.getSucceeded() ? value.length : 0);
    }

    private static TxnRequest.Builder guarded(byte[] key, long revision, ByteString value) {
        return EtcdRequests.guarded(unsafeWrap(key), revision, EtcdRequests.put(unsafeWrap(key), value, 0));
    }

    @Override
    public void delete(byte[] key, Completion completion) {
        DeleteRangeRequest request =
                DeleteRangeRequest.newBuilder().setKey(unsafeWrap(key)).build();
        start(KVGrpc.getDeleteRangeMethod(), request, completion, DeleteRangeResponse::getDeleted, deleted -> 0);
    }

    @Override
    public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        ByteString end = unsafeWrap(to);
        read(range(from).setRangeEnd(end).setLimit(limit).setSerializable(serializable), completion);
    }

    @Override
    public void count(byte[] from, byte[] to, Completion completion) {
        RangeRequest request =
                range(from).setRangeEnd(unsafeWrap(to)).setCountOnly(true).build();
        start(KVGrpc.getRangeMethod(), request, completion, RangeResponse::getCount, counted -> 0);
    }

    @Override
    public void create(byte[] key, long lease, Completion completion) {
        commit(EtcdRequests.createUnlessAny(unsafeWrap(key), ByteString.EMPTY, ByteString.EMPTY, lease), 0, completion);
    }

    @Override
    public void keepAlive(long lease, Completion completion) {
        completion.after(keepAlives.renew(lease), renewed -> renewed.getTTL() > 0 ? 1 : 0, 0);
    }

    @Override
    public CompletableFuture<?> watch(Watcher watcher) {
        if (watches == null) {
            watches = new EtcdWatches(channel);
        }
        return watches.add(watcher);
    }

    private static RangeRequest.Builder range(byte[] key) {
        return RangeRequest.newBuilder().setKey(unsafeWrap(key));
    }

    private void read(RangeRequest.Builder request, Completion completion) {
        start(KVGrpc.getRangeMethod(), request.build(), completion, RangeResponse::getKvsCount, response -> {
            long bytes = 0;
            for (int i = 0; i < response.getKvsCount(); i++) {
                bytes += response.getKvs(i).getValue().size();
            }
            return bytes;
        });
    }

    private void commit(TxnRequest request, int length, Completion completion) {
        ToLongFunction<TxnResponse> keys = txn -> txn.getSucceeded() ? 1 : 0;
        start(KVGrpc.getTxnMethod(), request, completion, keys, txn -> txn.getSucceeded() ? length : 0);
    }

    /** Waits for the end of the call, so that a failure after the message counts as one. */
    private <Q, R> void start(
            MethodDescriptor<Q, R> method,
            Q request,
            Completion completion,
            ToLongFunction<R> keys,
            ToLongFunction<R> bytes) {
        ClientCall.Listener<R> reply = new ClientCall.Listener<>() {
            private R response;

            @Override
            public void onMessage(R message) {
                response = message;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.isOk() && response != null) {
                    completion.onSuccess(keys.applyAsLong(response), bytes.applyAsLong(response));
                } else {
                    completion.onFailure(status.isOk() ? "OK without a message" : Reason.of(status));
                }
            }
        };
        ClientCall<Q, R> call = channel.newCall(
                method,
                timeoutNs == 0
                        ? CallOptions.DEFAULT
                        : CallOptions.DEFAULT.withDeadlineAfter(timeoutNs, TimeUnit.NANOSECONDS));
        call.start(reply, new Metadata());
        call.request(2); // one more than there may be, so that a second one is noticed
        call.sendMessage(request);
        call.halfClose();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        try {
            channel.awaitTermination(CLOSE_MAX_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
