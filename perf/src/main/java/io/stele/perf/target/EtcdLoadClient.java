package io.stele.perf.target;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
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
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.perf.load.Completion;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One gRPC channel. Keys and values are wrapped instead of copied, so they must not change until the response. Calls
 * bypass the generated stubs to avoid their allocations.
 */
final class EtcdLoadClient implements LoadClient {
    private static final int CLOSE_MAX_SECONDS = 5;

    /** A stream for each keep-alive, so that each has a current token. */
    private static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE_ONCE =
            LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();

    private final ManagedChannel channel;
    private EtcdWatches watches;

    EtcdLoadClient(ManagedChannel channel) {
        this.channel = channel;
    }

    @Override
    public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
        start(KVGrpc.getPutMethod(), putRequest(key, values, offset, length), new Reply<PutResponse>(completion) {
            @Override
            public void onMessage(PutResponse response) {
                found(1, length);
            }
        });
    }

    @Override
    public void get(byte[] key, boolean serializable, Completion completion) {
        start(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key))
                        .setSerializable(serializable)
                        .build(),
                new RangeReply(completion));
    }

    @Override
    public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
        ByteString keyBytes = UnsafeByteOperations.unsafeWrap(key);
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.GREATER)
                        .setKey(keyBytes)
                        .setModRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(key, values, offset, length)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(keyBytes)))
                .build();
        start(KVGrpc.getTxnMethod(), request, new Reply<TxnResponse>(completion) {
            @Override
            public void onMessage(TxnResponse response) {
                found(response.getSucceeded() ? 1 : 0, response.getSucceeded() ? length : 0);
            }
        });
    }

    @Override
    public void delete(byte[] key, Completion completion) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .build();
        start(KVGrpc.getDeleteRangeMethod(), request, new Reply<DeleteRangeResponse>(completion) {
            @Override
            public void onMessage(DeleteRangeResponse response) {
                found(response.getDeleted(), 0);
            }
        });
    }

    @Override
    public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        start(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(from))
                        .setRangeEnd(UnsafeByteOperations.unsafeWrap(to))
                        .setLimit(limit)
                        .setSerializable(serializable)
                        .build(),
                new RangeReply(completion));
    }

    @Override
    public void count(byte[] from, byte[] to, Completion completion) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(from))
                .setRangeEnd(UnsafeByteOperations.unsafeWrap(to))
                .setCountOnly(true)
                .build();
        start(KVGrpc.getRangeMethod(), request, new Reply<RangeResponse>(completion) {
            @Override
            public void onMessage(RangeResponse response) {
                found(response.getCount(), 0);
            }
        });
    }

    @Override
    public void create(byte[] key, long lease, Completion completion) {
        ByteString name = UnsafeByteOperations.unsafeWrap(key);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setTarget(Compare.CompareTarget.CREATE)
                .setKey(name)
                .setCreateRevision(0);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(name).setLease(lease);
        start(KVGrpc.getTxnMethod(), txn.build(), new Reply<TxnResponse>(completion) {
            @Override
            public void onMessage(TxnResponse response) {
                found(response.getSucceeded() ? 1 : 0, 0);
            }
        });
    }

    @Override
    public void keepAlive(long lease, Completion completion) {
        start(
                KEEP_ALIVE_ONCE,
                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                new Reply<LeaseKeepAliveResponse>(completion) {
                    @Override
                    public void onMessage(LeaseKeepAliveResponse response) {
                        found(response.getTTL() > 0 ? 1 : 0, 0);
                    }
                });
    }

    @Override
    public CompletableFuture<?> watch(byte[] from, byte[] to, LongConsumer stamps, Consumer<String> onLost) {
        if (watches == null) {
            watches = new EtcdWatches(channel);
        }
        return watches.add(from, to, stamps, onLost);
    }

    private <Q, R> void start(MethodDescriptor<Q, R> method, Q request, Reply<R> reply) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(reply, new Metadata());
        call.request(2); // one more than there may be, so that a second one is noticed
        call.sendMessage(request);
        call.halfClose();
    }

    private static PutRequest putRequest(byte[] key, byte[] values, int offset, int length) {
        return PutRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setValue(UnsafeByteOperations.unsafeWrap(values, offset, length))
                .build();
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

    /** Waits for the end of the call, so that a failure after the message counts as one. */
    private abstract static class Reply<T> extends ClientCall.Listener<T> {
        private final Completion completion;
        private boolean isAnswered;
        private long keyCount;
        private long byteCount;

        Reply(Completion completion) {
            this.completion = completion;
        }

        void found(long keys, long bytes) {
            isAnswered = true;
            keyCount = keys;
            byteCount = bytes;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                completion.onFailure(Reason.of(status));
            } else if (isAnswered) {
                completion.onSuccess(keyCount, byteCount);
            } else {
                completion.onFailure("OK without a message");
            }
        }
    }

    private static final class RangeReply extends Reply<RangeResponse> {
        RangeReply(Completion completion) {
            super(completion);
        }

        @Override
        public void onMessage(RangeResponse response) {
            long bytes = 0;
            for (int i = 0; i < response.getKvsCount(); i++) {
                bytes += response.getKvs(i).getValue().size();
            }
            found(response.getKvsCount(), bytes);
        }
    }
}
