package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.get;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.range;
import static io.stele.gateway.Rpc.requireLeader;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(Lifecycle.PER_CLASS)
class KvServiceTest {

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final KVGrpc.KVBlockingStub kv = node.kv();

    /** The value was stored under a higher limit, or through a member that has one. */
    @Test
    @Tag("slow")
    void shouldReadAValueThatIsLongerThanRequestsMayBe(@TempDir Path directory) {
        String value = "v".repeat(2_600_000);
        try (TestNode generous = new TestNode(directory, "--max-request-bytes=3145728")) {
            var unused = generous.kv().put(put("long/1", value));
        }
        try (TestNode strict = new TestNode(directory)) {
            KVGrpc.KVBlockingStub store = strict.kv();
            var unused = store.put(put("long/0", "short"));
            assertEquals(value, store.range(get("long/1")).getKvs(0).getValue().toStringUtf8());
            RangeRequest both = range("long/", "long0").build();
            assertEquals(2, store.range(both).getKvsCount());
        }
    }

    @Test
    void shouldPutAndGetAndDelete() {
        long revision = kv.put(put("plain/a", "1")).getHeader().getRevision();
        assertEquals(revision + 1, kv.put(put("plain/a", "2")).getHeader().getRevision());
        KeyValue pair = kv.range(get("plain/a")).getKvs(0);
        assertEquals("2", pair.getValue().toStringUtf8());
        assertEquals(2, pair.getVersion());
        assertEquals(revision, pair.getCreateRevision());
        assertEquals(revision + 1, pair.getModRevision());
        DeleteRangeRequest delete = delete("plain/a", "").setPrevKv(true).build();
        assertEquals("2", kv.deleteRange(delete).getPrevKvs(0).getValue().toStringUtf8());
        assertEquals(0, kv.deleteRange(delete).getDeleted());
    }

    /** The node scans the keys in slices, and sends nothing until the last. */
    @Test
    @Tag("slow")
    void shouldFindOneOfThousandsOfKeys() {
        for (int i = 0; i < 50; i++) {
            TxnRequest.Builder hundred = TxnRequest.newBuilder();
            for (int k = 0; k < 100; k++) {
                hundred.addSuccess(putOp(put("many/" + (100 * i + k), "")));
            }
            kv.txn(hundred.build());
        }
        RangeResponse newest = kv.range(range("many/", "many0")
                .setSortTarget(RangeRequest.SortTarget.MOD)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(1)
                .build());
        assertEquals(5000, newest.getCount());
        assertEquals(1, newest.getKvsCount());
    }

    @Test
    void shouldSortAStreamByItsTargetWhenNoOrderIsGiven() {
        for (String pair : List.of("a3", "b1", "c2")) {
            kv.put(put("streamed/" + pair, pair.substring(1)));
        }
        StringBuilder values = new StringBuilder();
        kv.rangeStream(range("streamed/", "streamed0")
                        .setSortTarget(RangeRequest.SortTarget.VALUE)
                        .build())
                .forEachRemaining(chunk -> chunk.getRangeResponse()
                        .getKvsList()
                        .forEach(pair -> values.append(pair.getValue().toStringUtf8())));
        assertEquals("123", values.toString());
    }

    @Test
    @Tag("slow")
    void shouldReadRangesInATransactionBeyondTheLimitOfOneReply() {
        for (int i = 0; i < 15; i++) {
            kv.put(put("wide/" + i, Integer.toString(i % 10).repeat(1_000_000)));
        }
        RangeRequest all = range("wide/", "wide0").build();
        List<RangeRequest> ranges = List.of(
                all,
                all.toBuilder().clearRangeEnd().build(),
                all.toBuilder().setLimit(14).build());
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(bytes("wide/0")).setVersion(0));
        ranges.forEach(range -> txn.addFailure(RequestOp.newBuilder().setRequestRange(range)));

        TxnResponse response = kv.txn(txn.build());
        TxnResponse.Builder expected = TxnResponse.newBuilder();
        for (RangeRequest range : ranges) {
            RangeResponse.Builder alone = kv.range(range).toBuilder();
            expected.setHeader(alone.getHeader());
            alone.getHeaderBuilder()
                    .clearClusterId()
                    .clearMemberId()
                    .clearRaftTerm()
                    .clearLeaderId();
            expected.addResponsesBuilder().setResponseRange(alone);
        }
        assertTrue(response.getSerializedSize() > 20 << 20 && expected.build().equals(response));
    }

    @Test
    void shouldAnswerAGuardedUpdateLikeAnyTransaction() {
        for (boolean isNew : List.of(true, false)) {
            RequestOp put = putOp(put("guarded", "v"));
            TxnResponse response = kv.txn(TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("guarded")).setVersion(0))
                    .addSuccess(put)
                    .addFailure(put)
                    .build());
            TxnResponse.Builder expected = TxnResponse.newBuilder()
                    .setHeader(kv.txn(TxnRequest.getDefaultInstance()).getHeader())
                    .setSucceeded(isNew);
            long revision = expected.getHeader().getRevision();
            expected.addResponsesBuilder()
                    .getResponsePutBuilder()
                    .getHeaderBuilder()
                    .setRevision(revision);
            assertEquals(expected.build(), response);
        }
    }

    @Test
    void shouldAnswerEachPutOfABatchWhateverFollowsIt() {
        kv.put(put("batch/other", "before"));
        RequestOp withPrevious =
                putOp(put("batch/other", "after").toBuilder().setPrevKv(true).build());
        for (int count : new int[] {0, 2, 64, 127}) {
            for (boolean isMixed : List.of(false, true)) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int i = 0; i < count; i++) {
                    txn.addSuccess(putOp(put("batch/" + i, "v")));
                }
                TxnResponse response = kv.txn((isMixed ? txn.addSuccess(withPrevious) : txn).build());

                ResponseOp.Builder expected = ResponseOp.newBuilder();
                expected.getResponsePutBuilder()
                        .getHeaderBuilder()
                        .setRevision(response.getHeader().getRevision());
                assertEquals(txn.getSuccessCount(), response.getResponsesCount());
                assertEquals(
                        Collections.nCopies(count, expected.build()),
                        response.getResponsesList().subList(0, count));
                assertTrue(!isMixed
                        || response.getResponses(count).getResponsePut().hasPrevKv());
            }
        }
    }

    /** The calls of a thread share a connection to the node, so a long response must not hold up the others. */
    @Test
    @Tag("slow")
    void shouldServeOthersDuringALongResponse() throws Exception {
        ByteString value = ByteString.copyFrom(new byte[1_000_000]);
        for (int i = 0; i < 30; i++) {
            kv.put(put("long/" + i, value));
        }
        KVGrpc.KVFutureStub future = KVGrpc.newFutureStub(node.channel());
        var deleted =
                future.deleteRange(delete("long/", "long0").setPrevKv(true).build());
        while (!deleted.isDone()) {
            kv.put(put("short", "1"));
        }
        assertEquals(30, deleted.get().getPrevKvsCount());
        assertEquals(value, deleted.get().getPrevKvs(29).getValue());
        RangeRequest rest = range("long/", "long0").build();
        assertEquals(0, kv.range(rest).getCount());
    }

    /** The client interleaves the puts, so together they exceed what the node admits at once. */
    @Test
    @Tag("slow")
    void shouldLetManyBigPutsWaitInsteadOfRefusingThem() throws Exception {
        KVGrpc.KVFutureStub future = KVGrpc.newFutureStub(node.channel());
        ByteString value = ByteString.copyFrom(new byte[1_300_000]);
        List<ListenableFuture<PutResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 72; i++) {
            answers.add(future.put(put("big/" + i % 4, value)));
        }
        for (ListenableFuture<PutResponse> answer : answers) {
            assertTrue(answer.get().getHeader().getRevision() > 1);
        }
    }

    /** Long requests are parsed in buffers that the next ones overwrite, unless they wait for a leader check. */
    @Test
    @Tag("slow")
    void shouldStoreTheValuesOfPipelinedPutsAndTransactions() throws Exception {
        KVGrpc.KVFutureStub future = KVGrpc.newFutureStub(node.channel());

        List<KVGrpc.KVFutureStub> stubs =
                List.of(future, future.withCompression("gzip"), future.withInterceptors(requireLeader()));
        Random random = new Random(3);
        List<PutRequest> puts = new ArrayList<>();
        List<ListenableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            byte[] value = new byte[random.nextInt(1 << (10 + random.nextInt(8)))];
            random.nextBytes(value);
            PutRequest put = put("pipelined/" + i, value);
            TxnRequest txn = TxnRequest.newBuilder().addSuccess(putOp(put)).build();
            KVGrpc.KVFutureStub stub = stubs.get(i % stubs.size());
            puts.add(put);
            answers.add(i % 2 == 0 ? stub.put(put) : stub.txn(txn));
        }
        for (int i = 0; i < puts.size(); i++) {
            answers.get(i).get();
            RangeRequest get =
                    RangeRequest.newBuilder().setKey(puts.get(i).getKey()).build();
            assertEquals(puts.get(i).getValue(), kv.range(get).getKvs(0).getValue());
        }
    }

    @Test
    void shouldIdentifyTheMemberInTheHeader() {
        var header = kv.put(put("header", "1")).getHeader();
        var status = node.maintenance().status(StatusRequest.getDefaultInstance());
        assertEquals(status.getHeader().getClusterId(), header.getClusterId());
        assertEquals(status.getLeader(), header.getMemberId());
        assertEquals(status.getRaftTerm(), header.getRaftTerm());
        assertEquals("3.7.1", status.getVersion());
        assertEquals("3.7.0", status.getStorageVersion());
    }

    @Test
    void shouldDoNestedTransactions() {
        TxnRequest inner = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes("txn/a"))
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(0))
                .addSuccess(putOp(put("txn/b", "inner")))
                .build();
        TxnRequest outer = TxnRequest.newBuilder()
                .addSuccess(putOp(put("txn/a", "outer")))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range("txn/", "txn0")))
                .build();
        TxnResponse response = kv.txn(outer);
        assertTrue(response.getSucceeded());
        assertTrue(response.getResponses(1).getResponseTxn().getSucceeded());
        RangeResponse range = response.getResponses(2).getResponseRange();
        assertEquals(2, range.getKvsCount());
        assertEquals("inner", range.getKvs(1).getValue().toStringUtf8());
        assertEquals(range.getKvs(0).getModRevision(), range.getKvs(1).getModRevision());
    }

    @Test
    @Tag("slow")
    void shouldAnswerARangeOfManyMegabytes() {
        Random random = new Random(7);
        byte[] value = new byte[100_000];
        for (int i = 0; i < 64; i++) {
            random.nextBytes(value);
            var unused = kv.put(put(String.format(Locale.ROOT, "large/%03d", i), value));
        }
        RangeResponse response = kv.range(range("large/", "large0").setLimit(60).build());
        assertEquals(60, response.getKvsCount());
        assertEquals(64, response.getCount());
        assertTrue(response.getMore());
        assertEquals("large/059", response.getKvs(59).getKey().toStringUtf8());
        assertEquals(
                ByteString.copyFrom(value), kv.range(get("large/063")).getKvs(0).getValue());
    }

    @Test
    void shouldRefuseWithEtcdsCodesAndTexts() {
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: key is not provided", () -> kv.range(RangeRequest.getDefaultInstance()));
        assertRefused(
                "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision",
                () -> kv.compact(compaction(1L << 40).build()));
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request",
                () -> kv.txn(TxnRequest.newBuilder()
                        .addSuccess(putOp(put("a", "1")))
                        .addSuccess(putOp(put("a", "2")))
                        .build()));
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: key not found",
                () -> kv.txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.getDefaultInstance())
                        .build()));
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: invalid sort option",
                () -> kv.range(range("a", "").setSortOrderValue(77).build()));
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: request is too large", () -> kv.put(put("a", new byte[1536 * 1024])));
    }

    @Test
    void shouldLeaveOutValuesAndCountOnRequest() {
        var unused = kv.put(put("count/a", "1"));
        RangeRequest.Builder all = range("count/", "count0");
        RangeResponse counted = kv.range(all.setCountOnly(true).build());
        assertEquals(1, counted.getCount());
        assertEquals(0, counted.getKvsCount());
        assertFalse(counted.getMore());
        RangeResponse keys = kv.range(all.setCountOnly(false).setKeysOnly(true).build());
        assertTrue(keys.getKvs(0).getValue().isEmpty());
    }
}
