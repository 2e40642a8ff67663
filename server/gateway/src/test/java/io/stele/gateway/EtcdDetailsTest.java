package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.attach;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.range;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small points of etcd's behaviour that clients and dashboards depend on. */
class EtcdDetailsTest {
    private static final int LIMIT = 4096;
    private static final int ENTRY_HEADER_LENGTH = 13;

    @AutoClose
    private static TestNode node;

    private static KVGrpc.KVBlockingStub kv;
    private static int emptyHash;
    private static int firstClientUrlCount;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory, "--max-request-bytes=" + LIMIT);
        firstClientUrlCount = node.cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembers(0)
                .getClientURLsCount();
        kv = node.kv();
        emptyHash =
                node.maintenance().hashKV(HashKVRequest.getDefaultInstance()).getHash();
    }

    private static WatchResponse firstEvents(String key, long from) throws Exception {
        WatchStream stream = new WatchStream(node.channel());
        assertTrue(
                stream.create(watch(key).setStartRevision(from).setPrevKv(true)).getCreated());
        return stream.next();
    }

    private static <T extends Message> void assertLimit(IntFunction<T> request, Consumer<T> send) {
        int length = LIMIT;
        while (ENTRY_HEADER_LENGTH + CodedOutputStream.computeMessageSize(1, request.apply(length)) > LIMIT) {
            length--;
        }
        send.accept(request.apply(length));
        T tooLong = request.apply(length + 1);
        assertRefused("INVALID_ARGUMENT: etcdserver: request is too large", () -> send.accept(tooLong));
    }

    @Test
    void shouldLimitARequestByItsProtobufLength() {
        assertLimit(
                length -> put("limit", "v".repeat(length)).toBuilder()
                        .setPrevKv(true)
                        .build(),
                kv::put);
        assertLimit(
                length -> TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(bytes("a"))
                                .setRangeEnd(bytes("b"))
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(0))
                        .addSuccess(putOp(put("limit", "v".repeat(length))))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestRange(range("a", "").setLimit(300)))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("a", "")))))
                        .build(),
                kv::txn);
    }

    @Test
    void shouldBeListedAsStartedOnceItIsReady() {
        assertEquals(1, firstClientUrlCount);
    }

    @Test
    void shouldHashAnEmptyStoreAsEtcdDoes() {
        assertEquals(1_084_519_789, emptyHash);
    }

    @Test
    void shouldGiveNoPreviousValueToARecreatedKey() throws Exception {
        var unused = kv.put(put("zb", "v"));
        long revision = kv.txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("za", "\0")))
                        .addSuccess(putOp(put("zb", "vv")))
                        .build())
                .getHeader()
                .getRevision();
        WatchResponse events = firstEvents("zb", revision);
        assertTrue(events.getEvents(0).hasPrevKv());
        assertFalse(events.getEvents(1).hasPrevKv());
    }

    @Test
    void shouldHeadHistoryWithTheStoresRevision() throws Exception {
        long from = kv.put(put("history", "v")).getHeader().getRevision();
        long newest = kv.put(put("other", "v")).getHeader().getRevision();
        assertEquals(newest, firstEvents("history", from).getHeader().getRevision());
    }

    @Test
    void shouldCountCallsByClientVersion() throws Exception {
        var unused = kv.withInterceptors(attach("client-api-version", "3.6")).put(put("counted", "v"));
        assertTrue(node.metrics()
                .lines()
                .anyMatch(line ->
                        line.contains("client_api_version=\"3.6\"") && line.contains("unary") && line.endsWith(" 1")));
    }
}
