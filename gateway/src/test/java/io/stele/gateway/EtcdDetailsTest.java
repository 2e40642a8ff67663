package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small points of etcd's behaviour that clients and dashboards depend on. */
class EtcdDetailsTest {
    private static final int LIMIT = 4096;
    private static final int ENTRY_HEADER_LENGTH = 13;

    private static TestNode node;
    private static KVGrpc.KVBlockingStub kv;
    private static int emptyHash;
    private static int firstClientUrlCount;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory, "--max-request-bytes=" + LIMIT);
        firstClientUrlCount = ClusterGrpc.newBlockingStub(node.channel())
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembers(0)
                .getClientURLsCount();
        kv = KVGrpc.newBlockingStub(node.channel());
        emptyHash = MaintenanceGrpc.newBlockingStub(node.channel())
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest put(String key, int length) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes("v".repeat(length)))
                .build();
    }

    private static WatchResponse firstEvents(String key, long from) throws Exception {
        AbuseTest.Responses<WatchResponse> responses = new AbuseTest.Responses<>();
        WatchGrpc.newStub(node.channel())
                .watch(responses)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(bytes(key))
                                .setStartRevision(from)
                                .setPrevKv(true))
                        .build());
        assertTrue(responses.next().getCreated());
        return responses.next();
    }

    private static <T extends Message> void assertLimit(IntFunction<T> request, Consumer<T> send) {
        int length = LIMIT;
        while (ENTRY_HEADER_LENGTH + CodedOutputStream.computeMessageSize(1, request.apply(length)) > LIMIT) {
            length--;
        }
        send.accept(request.apply(length));
        T tooLong = request.apply(length + 1);
        assertEquals(
                "INVALID_ARGUMENT: etcdserver: request is too large",
                assertThrows(StatusRuntimeException.class, () -> send.accept(tooLong))
                        .getMessage());
    }

    @Test
    void shouldLimitARequestByItsProtobufLength() {
        assertLimit(length -> put("limit", length).toBuilder().setPrevKv(true).build(), kv::put);
        assertLimit(
                length -> TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(bytes("a"))
                                .setRangeEnd(bytes("b"))
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(0))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put("limit", length)))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder()
                                        .setKey(bytes("a"))
                                        .setLimit(300)))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder()
                                                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                                        .setKey(bytes("a"))))))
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
        var unused = kv.put(put("zb", 1));
        long revision = kv.txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(bytes("za"))
                                        .setRangeEnd(bytes("\0"))))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put("zb", 2)))
                        .build())
                .getHeader()
                .getRevision();
        WatchResponse events = firstEvents("zb", revision);
        assertTrue(events.getEvents(0).hasPrevKv());
        assertFalse(events.getEvents(1).hasPrevKv());
    }

    @Test
    void shouldHeadHistoryWithTheStoresRevision() throws Exception {
        long from = kv.put(put("history", 1)).getHeader().getRevision();
        long newest = kv.put(put("other", 1)).getHeader().getRevision();
        assertEquals(newest, firstEvents("history", from).getHeader().getRevision());
    }

    @Test
    void shouldCountCallsByClientVersion() throws Exception {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.6");
        var unused = kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                .put(put("counted", 1));
        assertTrue(node.metrics()
                .lines()
                .anyMatch(line ->
                        line.contains("client_api_version=\"3.6\"") && line.contains("unary") && line.endsWith(" 1")));
    }
}
