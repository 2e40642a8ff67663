package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.util.internal.PlatformDependent;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RangeStreamResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paused streams have used up the memory for read-ahead, so all others are served by their credit, with cut values. */
@Tag("slow")
final class PausedReadersTest {
    private static final int WINDOW = 64 * 1024;
    private static final RangeRequest LONG = Rpc.range("long/", "long0").build();

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final KVGrpc.KVBlockingStub kv = node.kv();
    private final List<Paused<RangeResponse>> paused = new ArrayList<>();

    /** A call that reads nothing until it is told to finish. */
    private static final class Paused<R> extends ClientCall.Listener<R> {
        final CompletableFuture<Metadata> begun = new CompletableFuture<>();
        final CompletableFuture<Status> ended = new CompletableFuture<>();
        final List<R> messages = new ArrayList<>();
        final ClientCall<RangeRequest, R> call;

        Paused(ManagedChannel channel, MethodDescriptor<RangeRequest, R> method) {
            call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(LONG);
            call.halfClose();
            begun.join();
        }

        Status finish() {
            call.request(Integer.MAX_VALUE);
            return ended.join();
        }

        @Override
        public void onHeaders(Metadata headers) {
            begun.complete(headers);
        }

        @Override
        public void onMessage(R message) {
            messages.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            begun.completeExceptionally(status.asException());
            ended.complete(status);
        }
    }

    @BeforeEach
    void fill() {
        for (int i = 0; i < 4; i++) {
            kv.put(Rpc.put("long/" + i, value(new Random(i), 1_000_000)));
        }
    }

    @AfterEach
    void cancel() {
        paused.forEach(reader -> reader.call.cancel("the test is over", null));
    }

    @Test
    void shouldGiveTheSameResponsesAsWithFreeMemory() throws Exception {
        long lease = node.grant(600).getID();
        int seedCount = 12;
        for (int seed = 0; seed < seedCount; seed++) {
            Random random = new Random(seed);
            for (int i = random.nextInt(25); i >= 0; i--) {
                int length = i == 0 ? 200_000 + seed : random.nextInt(1 << (8 + random.nextInt(12)));
                kv.put(Rpc.put(seed + "/" + i, value(random, length)).toBuilder()
                        .setLease(random.nextBoolean() ? lease : 0)
                        .build());
            }
        }
        List<List<Object>> expected = new ArrayList<>();
        for (int seed = 0; seed < seedCount; seed++) {
            expected.add(responses(kv, seed));
        }
        RangeResponse whole = kv.range(LONG);

        long bytesBefore = PlatformDependent.usedDirectMemory();

        for (int i = 0; i < 300; i++) {
            paused.add(new Paused<>(node.channel(WINDOW), KVGrpc.getRangeMethod()));
        }
        for (int seed = 0; seed < seedCount; seed++) {
            List<Object> actual = responses(KVGrpc.newBlockingStub(node.channel((WINDOW / 4) << (seed % 6))), seed);
            assertEquals(-1, Arrays.mismatch(expected.get(seed).toArray(), actual.toArray()), "seed " + seed);
        }
        long takenBytes = PlatformDependent.usedDirectMemory() - bytesBefore;
        assertTrue(takenBytes < paused.size() * 600_000L, "far less than a value for each: " + takenBytes);
        for (int i = 0; i < paused.size(); i += 30) {
            assertEquals(Status.Code.OK, paused.get(i).finish().getCode());
            assertTrue(List.of(whole).equals(paused.get(i).messages), "reader " + i);
        }
    }

    @Test
    void shouldEndPausedReadersWithErrorsThatClientsHandle() {
        Paused<RangeResponse> range = new Paused<>(node.channel(WINDOW), KVGrpc.getRangeMethod());
        Paused<RangeStreamResponse> stream = new Paused<>(node.channel(WINDOW), KVGrpc.getRangeStreamMethod());

        kv.compact(Rpc.compaction(node.put("long/3", "")).setPhysical(true).build());

        assertEquals(Status.Code.UNAVAILABLE, range.finish().getCode());
        assertEquals(0, range.messages.size());
        assertEquals(ApiError.COMPACTED.text(), stream.finish().getDescription());
    }

    private List<Object> responses(KVGrpc.KVBlockingStub stub, int seed) throws Exception {
        List<Object> all = new ArrayList<>();
        RangeRequest list = Rpc.range(seed + "/", seed + "0").build();
        for (RangeRequest range : List.of(list, list.toBuilder().setLimit(2).build(), Rpc.get(seed + "/0"))) {
            all.add(stub.range(range));
            all.add(stub.range(range.toBuilder()
                    .setSortOrder(RangeRequest.SortOrder.DESCEND)
                    .build()));
            RequestOp read = RequestOp.newBuilder().setRequestRange(range).build();
            all.add(stub.txn(TxnRequest.newBuilder().addSuccess(read).build()));
            all.add(stub.txn(
                    TxnRequest.newBuilder().addSuccess(read).addSuccess(read).build()));
            RangeResponse.Builder merged = RangeResponse.newBuilder();
            stub.rangeStream(range).forEachRemaining(chunk -> merged.mergeFrom(chunk.getRangeResponse()));
            all.add(merged.build());
            String json = "{\"key\":\"" + base64(range.getKey()) + "\",\"range_end\":\"" + base64(range.getRangeEnd())
                    + "\",\"limit\":" + range.getLimit() + "}";
            all.add(node.post("/v3/kv/range", json).body());
            all.add(node.post("/v3/kv/txn", "{\"success\":[{\"request_range\":" + json + "}]}")
                    .body());
        }
        return all;
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static byte[] value(Random random, int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return value;
    }
}
