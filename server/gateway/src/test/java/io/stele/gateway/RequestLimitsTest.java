package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.protocol.LimitLog;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.TxnRequestEncoder;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request beyond a limit gets the same error however far beyond it is, and never an internal one. */
@TestInstance(Lifecycle.PER_CLASS)
class RequestLimitsTest {
    private static final String TOO_MANY = "etcdserver: too many operations in txn request";

    private final Logger log = Logger.getLogger(LimitLog.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @AutoClose
    private final TestNode node = TestNode.temporary("--enable-v2");

    @BeforeAll
    void recordTheLog() {
        log.setFilter(entry -> lines.add(entry.getMessage()));
    }

    @AfterAll
    void stopRecording() {
        log.setFilter(null);
    }

    /** Beyond Stele's limit; around protobuf's, in a short message; and in a long message. */
    @ParameterizedTest
    @ValueSource(ints = {9, 50, 51, 52, 400})
    void shouldRefuseANestedTransactionOnEveryProtocol(int depth) throws Exception {
        assertRefused("INVALID_ARGUMENT: " + TOO_MANY, () -> node.kv().txn(nested(depth)));

        String json = "{\"success\":[{\"request_txn\":".repeat(depth - 1) + "{}" + "}]}".repeat(depth - 1);
        HttpResponse<String> response = node.post("/v3/kv/txn", json);
        assertEquals("400 {\"code\":3,\"message\":\"" + TOO_MANY + "\"}", summary(response));
        assertLogged("txn-nesting");
        assertTrue(lines.stream().noneMatch(line -> line.contains("request-elements")), lines::toString);

        try (NativeCalls connection = new NativeCalls(node.port(), "")) {
            assertEquals(
                    "the request is over the limit txn-nesting: transactions are nested more than 8 deep",
                    connection.goodbye(nestedFrame(depth)));
        }
    }

    private static TxnRequest nested(int depth) {
        TxnRequest txn = TxnRequest.getDefaultInstance();
        for (int i = 1; i < depth; i++) {
            txn = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        return txn;
    }

    private static byte[] nestedFrame(int depth) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int end = 0;
        for (int i = 1; i <= depth; i++) {
            TxnRequestEncoder txn = new TxnRequestEncoder().wrapAndApplyHeader(buffer, end, new MessageHeaderEncoder());
            end = txn.correlationId(1).successCount(i < depth ? 1 : 0).limit();
        }
        return Arrays.copyOf(buffer.byteArray(), end);
    }

    @Test
    void shouldNameTheLimitOfAVersionTwoKey() throws Exception {
        String longest = "k".repeat(31_993);
        assertEquals(201, versionTwo("PUT", longest, "value=1").statusCode());
        for (String method : List.of("PUT", "GET", "POST", "DELETE")) {
            assertEquals(
                    "400 {\"errorCode\":210,\"message\":\"Invalid POST form\",\"cause\":"
                            + "\"the key is too large for the limit key-length of 32,000 bytes\",\"index\":0}",
                    summary(versionTwo(method, longest + "k", "")));
        }
        assertLogged("key-length");
    }

    @Test
    void shouldRefuseALongVersionTwoValueAsABadRequest() throws Exception {
        assertEquals(
                "400 {\"errorCode\":210,\"message\":\"Invalid POST form\",\"cause\":"
                        + "\"etcdserver: request is too large\",\"index\":0}",
                summary(versionTwo("PUT", "long", "value=" + "v".repeat(1_600_000))));
    }

    private HttpResponse<String> versionTwo(String method, String key, String form) throws Exception {
        return node.send(TestNode.request(node.port(), method, "/v2/keys/" + key, form)
                .header("Content-Type", "application/x-www-form-urlencoded"));
    }

    private static String summary(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body().strip();
    }

    private void assertLogged(String limit) {
        assertTrue(lines.stream().anyMatch(line -> line.contains("at the limit " + limit)), lines::toString);
    }
}
