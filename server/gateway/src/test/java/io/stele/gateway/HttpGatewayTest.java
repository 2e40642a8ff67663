package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

@TestInstance(Lifecycle.PER_CLASS)
class HttpGatewayTest {
    private static final int PIPELINED = 50;
    /** Together with their values, this many events exceed the limit of one line. */
    private static final int LONG_EVENTS = 12;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    @Test
    void shouldPutAndGetInJson() throws Exception {
        HttpResponse<String> put = node.post("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}");
        assertEquals(200, put.statusCode());
        assertTrue(
                put.body()
                        .matches("\\{\"header\":\\{\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\","
                                + "\"revision\":\"\\d+\",\"raft_term\":\"\\d+\",\"leader_id\":\"\\d+\"}}"),
                put.body());
        HttpResponse<String> range = node.post("/v3/kv/range", "{\"key\":\"Zm9v\",\"unknown\":7}");
        assertTrue(range.body().contains("\"key\":\"Zm9v\""), range.body());
        assertTrue(range.body().contains("\"value\":\"YmFy\"}],\"count\":\"1\"}"), range.body());
    }

    @Test
    void shouldDoATransactionInJson() throws Exception {
        String txn = "{\"compare\":[{\"result\":\"EQUAL\",\"target\":\"VERSION\",\"key\":\"dHhu\",\"version\":\"0\"}],"
                + "\"success\":[{\"request_put\":{\"key\":\"dHhu\",\"value\":\"MQ==\"}},"
                + "{\"requestRange\":{\"key\":\"dHhu\"}}]}";
        String body = node.post("/v3/kv/txn", txn).body();
        assertTrue(body.contains("\"succeeded\":true"), body);
        assertTrue(body.contains("\"response_range\":{"), body);
        assertTrue(body.contains("\"value\":\"MQ==\""), body);
    }

    @Test
    void shouldNameTheLimitOfAnOversizedBody() throws Exception {
        HttpResponse<String> refused = node.post("/v3/kv/put", " ".repeat(3_000_000));
        assertEquals(413, refused.statusCode());
        assertTrue(refused.body().contains("exceeds 2621440 bytes; see --max-request-bytes"), refused.body());
    }

    @Test
    @Tag("slow")
    void shouldStreamLongResponses() throws Exception {
        String value = "AAAA".repeat(300_000);
        for (int i = 0; i < 10; i++) {
            String put = "{\"key\":\"" + base64("big" + i) + "\",\"value\":\"" + value + "\"}";
            assertEquals(200, node.post("/v3/kv/put", put).statusCode());
        }
        String list = "{\"key\":\"" + base64("big") + "\",\"range_end\":\"" + base64("bih") + "\"";
        String range = node.post("/v3/kv/range", list + "}").body();
        assertTrue(range.startsWith("{\"header\":{") && range.endsWith("\"}],\"count\":\"10\"}"));
        assertEquals(10, count(range, value));
        String txn = node.post("/v3/kv/txn", "{\"success\":[{\"request_range\":" + list + "}}]}")
                .body();
        assertTrue(txn.endsWith("\"count\":\"10\"}}]}"));
        assertEquals(10, count(txn, value));
        String old = "POST /v3/kv/range HTTP/1.0\r\nContent-Length: " + (list.length() + 1) + "\r\n\r\n";
        assertTrue(node.exchange(old + list + "}").endsWith("\r\n\r\n" + range), "HTTP/1.0 has no chunks");
        assertEquals(
                10,
                count(
                        node.post("/v3/kv/deleterange", list + ",\"prev_kv\":true}")
                                .body(),
                        value));
    }

    private static long count(String json, String value) {
        return Stream.of(json.split("\"")).filter(value::equals).count();
    }

    @Test
    @Tag("slow")
    void shouldSendALongRevisionAsOneLine() throws Exception {
        String value = "AAAA".repeat(300_000);
        for (int i = 0; i < LONG_EVENTS; i++) {
            String put = "{\"key\":\"" + base64("long" + i) + "\",\"value\":\"" + value + "\"}";
            assertEquals(200, node.post("/v3/kv/put", put).statusCode());
        }
        String keys = "\"key\":\"" + base64("long") + "\",\"range_end\":\"" + base64("lonh") + "\"";
        String watch = "{\"create_request\":{" + keys + ",\"prev_kv\":true}}";
        try (Stream<String> lines = node.lines("/v3/watch", watch)) {
            Iterator<String> line = lines.iterator();
            assertTrue(line.next().contains("\"created\":true"));
            assertEquals(200, node.post("/v3/kv/deleterange", "{" + keys + "}").statusCode());
            String events = line.next();
            assertFalse(events.contains("\"fragment\""));
            assertEquals(LONG_EVENTS, count(events, value));
        }
    }

    @Test
    void shouldAnswerAProgressRequestAfterTheHistory() throws Exception {
        String put = "{\"key\":\"" + base64("past") + "\",\"value\":\"" + "AAAA".repeat(100_000) + "\"}";
        for (int i = 0; i < LONG_EVENTS; i++) {
            assertEquals(200, node.post("/v3/kv/put", put).statusCode());
        }
        String create = "{\"create_request\":{\"key\":\"" + base64("past") + "\",\"start_revision\":1}}";
        try (Stream<String> lines = node.lines("/v3/watch", create + "{\"progress_request\":{}}")) {
            long events = lines.takeWhile(line -> !line.contains("\"watch_id\":\"-1\""))
                    .mapToLong(line -> count(line, "mod_revision"))
                    .sum();
            assertEquals(LONG_EVENTS, events);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void shouldExplainInvalidRequests() throws Exception {
        HttpResponse<String> noKey = node.post("/v3/kv/range", "{}");
        assertEquals(400, noKey.statusCode());
        assertEquals("{\"code\":3,\"message\":\"etcdserver: key is not provided\"}", noKey.body());
        assertEquals(400, node.post("/v3/kv/range", "{\"key\":\"Zm9").statusCode());
        assertEquals(400, node.post("/v3/kv/range", "{\"key\":\"***\"}").statusCode());
        assertEquals(400, node.post("/v3/kv/range", "[1,2]").statusCode());
        assertEquals(404, node.post("/v3/kv/nothing", "{}").statusCode());
        assertEquals(404, node.get("/nothing").statusCode());
        // Java's HTTP client would refuse to send this
        assertTrue(node.exchange("GET /health?exclude=% HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 400 "));
        assertEquals(501, node.get("/v3/kv/range").statusCode());
        HttpResponse<String> notAllowed = node.post("/health", "");
        assertEquals(405, notAllowed.statusCode());
        assertEquals("GET", notAllowed.headers().firstValue("Allow").orElse(""));
    }

    /** A base URL that ends with a slash produces a double slash. */
    @Test
    void shouldRedirectToTheCleanPath() throws Exception {
        String[][] paths = {
            {"//v3/kv/range?a=//b", "/v3/kv/range?a=//b"},
            {"/v3", "/v3/"},
            {"/v3/kv/./x/../range", "/v3/kv/range"},
            {"/a/../../b//", "/b/"},
            {"/..", "/"},
            {"/a/..b", ""},
            {"/a%2F%2Fb", ""},
        };
        for (String[] each : paths) {
            HttpResponse<String> answer = node.post(each[0], "{}");
            assertEquals(each[1].isEmpty() ? 404 : 307, answer.statusCode(), each[0]);
            assertEquals(each[1], answer.headers().firstValue("Location").orElse(""));
        }
    }

    @Test
    void shouldNotExposeJavaExceptionNames() throws Exception {
        for (String body : List.of("{\"key\":", "{\"key\":\"not base64!\"}", "{\"key\":5}", "nonsense")) {
            HttpResponse<String> answer = node.post("/v3/kv/range", body);
            assertEquals(400, answer.statusCode(), body);
            assertFalse(answer.body().contains("Exception"), answer.body());
        }
    }

    @Test
    void shouldHonourTheClientsTimeout() throws Exception {
        assertEquals(
                200, withTimeout("/v3/kv/range", "{\"key\":\"Zm9v\"}", "5S").statusCode());
        HttpResponse<String> late = withTimeout("/v3/watch", "{\"create_request\":{\"key\":\"Zm9v\"}}", "50m");
        assertTrue(late.body().contains("{\"code\":4,\"message\":\"context deadline exceeded\"}"), late.body());
        HttpResponse<String> wrong = withTimeout("/v3/kv/range", "{\"key\":\"Zm9v\"}", "soon");
        assertEquals(400, wrong.statusCode());
        assertEquals("{\"code\":3,\"message\":\"invalid grpc-timeout: soon\"}", wrong.body());
    }

    private HttpResponse<String> withTimeout(String path, String body, String timeout) throws Exception {
        return node.send(TestNode.request(node.port(), "POST", path, body).header("Grpc-Timeout", timeout));
    }

    @Test
    void shouldSendNoCorsHeadersByDefault() throws Exception {
        HttpResponse<String> answer = node.send(TestNode.request(node.port(), "OPTIONS", "/v3/kv/range", ""));
        assertEquals(200, answer.statusCode());
        assertEquals("", answer.body());
        assertEquals(List.of(), answer.headers().allValues("Access-Control-Allow-Origin"));
    }

    @Test
    void shouldAcceptSeveralRequestsForAStream() throws Exception {
        String answers =
                node.post("/v3/lease/keepalive", "{\"ID\":\"5\"}\n{\"ID\":6}").body();
        assertTrue(answers.contains("\"ID\":\"5\"") && answers.contains("\"ID\":\"6\""), answers);
        assertEquals(2, answers.lines().count());
        assertEquals(
                400, node.post("/v3/lease/keepalive", "{\"ID\":5} {\"ID\":").statusCode());
    }

    @Test
    void shouldServeVersionAndHealth() throws Exception {
        assertEquals(
                "{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}",
                node.get("/version").body());
        assertEquals(
                "{\"health\":\"true\",\"reason\":\"\"}", node.get("/health").body());
        assertEquals("ok\n", node.get("/livez").body());
        assertEquals("[+]serializable_read ok\nok\n", node.get("/livez?verbose").body());
        assertEquals(
                "[+]data_corruption ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n",
                node.get("/readyz?verbose&exclude=serializable_read").body());
        assertEquals("ok\n", node.get("/readyz/non_learner").body());
        assertTrue(node.get("/metrics").body().contains("\netcd_server_has_leader 1\n"));
    }

    @Test
    void shouldAnswerPipelinedRequestsInOrder() throws IOException {
        String one = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";
        String put = "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}";
        String last = "GET /livez HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        String all = node.exchange(one + put + one + last);
        int error = all.indexOf("key is not provided");
        assertTrue(all.indexOf("etcdserver") < error && error < all.lastIndexOf("etcdcluster"), all);
        assertTrue(all.endsWith("ok\n"), all);
    }

    /** Pages that query the node finish later than the others, so each must wait for the previous one. */
    @Test
    void shouldAnswerPipelinedPagesInOrder() throws IOException {
        String health = "GET /health HTTP/1.1\r\nHost: x\r\n\r\n";
        String version = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";
        String last = "GET /nothing HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        String all = node.exchange((health + version).repeat(PIPELINED) + last);
        int position = 0;
        for (int i = 0; i < PIPELINED; i++) {
            int healthy = all.indexOf("\"health\":", position);
            position = all.indexOf("\"etcdserver\":", position);
            assertTrue(0 < healthy && healthy < position, all);
            position++;
        }
        assertTrue(all.endsWith("404 page not found\n"), all);
    }
}
