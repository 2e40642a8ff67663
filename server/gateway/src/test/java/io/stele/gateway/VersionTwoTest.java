package io.stele.gateway;

import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The v2 API's responses. In the expected bodies, N stands for an increasing index and T for a time. Each test has its
 * own directory, which is written /t.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class VersionTwoTest {
    private static final Pattern INDEX = Pattern.compile("(Index|index)\":[1-9][0-9]*");
    private static final Pattern TIME = Pattern.compile("\"expiration\":\"[^\"]+\"");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    private final TestNode node = TestNode.temporary("--enable-v2");

    private int directoryCount;
    private String directory;

    @BeforeEach
    void chooseDirectory() {
        directory = "/d" + directoryCount++;
    }

    @Test
    void shouldSetGetAndDelete() throws Exception {

        expect("PUT /t/a value=1", 201, event("set", file("/t/a", "1")));
        expect("PUT /t/a value=2", 200, event("set", file("/t/a", "2"), file("/t/a", "1")));
        expect("GET /t/a", 200, event("get", file("/t/a", "2")));
        expect("DELETE /t/a", 200, event("delete", node("/t/a", ""), file("/t/a", "2")));
        expect("GET /t/a", 404, error(100, "Key not found", "/t/a"));
        expect("DELETE /t/a", 404, error(100, "Key not found", "/t/a"));
        expect("GET /t/x/y", 404, error(100, "Key not found", "/t/x"));
    }

    /** An invalid value that a v3 client wrote under the v2 prefix fails only the requests that read it. */
    @Test
    void shouldFailOnlyRequestsThatReadAnInvalidValue() throws Exception {
        var kv = KVGrpc.newFutureStub(node.channel());
        node.put("\0v2\0n\0odd", "x");
        List<Future<?>> others = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            others.add(kv.put(put("k" + i, "")));
            if (i == 100) {
                assertEquals(500, send("GET /odd").statusCode());
            }
        }
        for (Future<?> other : others) {
            other.get();
        }
    }

    @Test
    void shouldReportRevisionsAsIndexes() throws Exception {

        HttpResponse<String> set = send("PUT /t/a value=1");
        long index = Long.parseLong(set.headers().firstValue("X-Etcd-Index").orElseThrow());
        assertTrue(set.body().contains("\"modifiedIndex\":" + index + ",\"createdIndex\":" + index), set.body());
        assertTrue(set.headers().firstValue("X-Raft-Index").isPresent());
        assertTrue(set.headers().firstValue("X-Raft-Term").isPresent());
        assertTrue(set.headers().firstValue("X-Etcd-Cluster-Id").isPresent());
        HttpResponse<String> swapped = send("PUT /t/a?prevIndex=" + index + " value=2");
        assertTrue(swapped.body().contains("\"modifiedIndex\":" + (index + 1) + ",\"createdIndex\":" + index));
        HttpResponse<String> again = send("PUT /t/a value=3");
        assertTrue(again.body().contains("\"modifiedIndex\":" + (index + 2) + ",\"createdIndex\":" + (index + 2)));
    }

    @Test
    void shouldCompareAndSwap() throws Exception {

        expect("PUT /t/a?prevExist=false value=1", 201, event("create", file("/t/a", "1")));
        expect("PUT /t/a?prevExist=false value=1", 412, error(105, "Key already exists", "/t/a"));
        expect("PUT /t/a?prevValue=2 value=3", 412, error(101, "Compare failed", "[2 != 1]"));
        assertTrue(send("PUT /t/a?prevValue=2&prevIndex=1 value=3").body().matches(".*\\[2 != 1] \\[1 != \\d+].*\n"));
        assertTrue(send("PUT /t/a?prevIndex=1 value=3").body().matches(".*\"\\[1 != \\d+]\".*\n"));
        expect("PUT /t/a?prevValue=1 value=2", 200, event("compareAndSwap", file("/t/a", "2"), file("/t/a", "1")));
        expect("PUT /t/a?prevExist=true value=3", 200, event("update", file("/t/a", "3"), file("/t/a", "2")));
        expect("PUT /t/b?prevExist=true value=3", 404, error(100, "Key not found", "/t/b"));
        expect("PUT /t/b?prevValue=1 value=3", 404, error(100, "Key not found", "/t/b"));
        expect("DELETE /t/a?prevValue=1", 412, error(101, "Compare failed", "[1 != 3]"));
        expect("DELETE /t/a?prevValue=3", 200, event("compareAndDelete", node("/t/a", ""), file("/t/a", "3")));
        expect("PUT /t/c?noValueOnSuccess=true value=9", 201, "{'action':'set'}");
    }

    @Test
    void shouldManageDirectories() throws Exception {

        expect("PUT /t/d dir=true", 201, event("set", dir("/t/d")));
        expect("PUT /t/d dir=true", 403, error(102, "Not a file", "/t/d"));
        expect("PUT /t/d value=1", 403, error(102, "Not a file", "/t/d"));
        expect("PUT /t/d/e/f value=1", 201, event("set", file("/t/d/e/f", "1")));
        expect("PUT /t/d/e/f/g value=1", 400, error(104, "Not a directory", "/t/d/e/f"));
        expect("GET /t/d/e/f/g/h", 400, error(104, "Not a directory", "/t/d/e/f"));
        expect("POST /t/d/e/f value=1", 400, error(104, "Not a directory", "/t/d/e/f"));
        expect("DELETE /t/d", 403, error(102, "Not a file", "/t/d"));
        expect("DELETE /t/d?dir=true", 403, error(108, "Directory not empty", "/t/d"));
        expect("DELETE /t/d?prevIndex=1&dir=true", 403, error(102, "Not a file", "/t/d"));
        expect("PUT /t/d?prevValue=1 value=1", 403, error(102, "Not a file", "/t/d"));
        expect("GET /t/d", 200, event("get", dir("/t/d", dir("/t/d/e"))));
        send("PUT /t/d/e-x value=2");
        expect(
                "GET /t/d?recursive=true&sorted=true",
                200,
                event("get", dir("/t/d", dir("/t/d/e", file("/t/d/e/f", "1")), file("/t/d/e-x", "2"))));
        expect("DELETE /t/d?recursive=true", 200, event("delete", dir("/t/d"), dir("/t/d")));
        expect("GET /t/d/e/f", 404, error(100, "Key not found", "/t/d"));
        expect("PUT / value=1", 400, error(107, "Root is read only", "/"));
        expect("DELETE /?recursive=true", 400, error(107, "Root is read only", "/"));
        send("PUT /t/f value=1");
        expect("PUT /t/f dir=true", 200, event("set", dir("/t/f"), file("/t/f", "1")));
    }

    @Test
    void shouldListManyNodesPageByPage() throws Exception {

        KVGrpc.KVBlockingStub kv = node.kv();
        send("PUT /t/a/deep value=1");
        for (int i = 0; i < 2500; i++) {
            String key = "\0v2\0n\0" + directory.substring(1) + "\0a\0" + String.format(Locale.ROOT, "%05d", i);
            byte[] value = new byte[200]; // so that a page spans several frames
            Arrays.fill(value, (byte) 'v');
            Arrays.fill(value, 0, 19, (byte) 0);
            value[0] = 1;
            value[1] = 2;
            kv.put(put(key, value));
        }
        send("PUT /t/z value=1");
        expect("GET /t", 200, event("get", dir("/t", dir("/t/a"), file("/t/z", "1"))));
        String listed = send("GET /t?recursive=true").body();
        assertEquals(2504, listed.split("\"key\":", -1).length - 1);
        assertTrue(listed.contains("/a/02499\",\"value\":\"" + "v".repeat(181) + "\""));
    }

    @Test
    void shouldStreamALongListing() throws Exception {

        String value = "v".repeat(1_000_000);
        for (int i = 1; i <= 24; i++) {
            assertEquals(201, send("PUT /t/" + i + " value=" + value).statusCode());
            if (i == 9 || i == 24) { // the second is longer than a transaction's reply may be
                String listed = send("GET /t").body();
                assertEquals(i, listed.split("\"value\":\"v{1000000}\"", -1).length - 1);
                assertTrue(listed.matches("(?s).*}],\"modifiedIndex\":\\d+,\"createdIndex\":\\d+}}\n"));
            }
        }
    }

    @Test
    void shouldCompareWithALongValueInTheUrl() throws Exception {

        String value = "v".repeat(100_000);
        assertEquals(201, send("PUT /t/k value=" + value).statusCode());
        assertEquals(200, send("PUT /t/k?prevValue=" + value + " value=1").statusCode());
    }

    @Test
    void shouldHideNamesThatStartWithAnUnderscore() throws Exception {

        send("PUT /t/_secret/x value=1");
        send("PUT /t/seen value=1");
        expect("GET /t?recursive=true", 200, event("get", dir("/t", file("/t/seen", "1"))));
        expect("GET /t/_secret/x", 200, event("get", file("/t/_secret/x", "1")));
        CompletableFuture<HttpResponse<String>> wait = wait("/t?wait=true&recursive=true");
        send("PUT /t/_secret/y value=1");
        send("PUT /t/open value=2");
        assertBody(event("set", file("/t/open", "2")), wait);
    }

    @Test
    @SuppressWarnings("DefaultLocale") // to restore it
    void shouldCreateInOrderKeysOfAsciiDigitsUnderAnyLocale() throws Exception {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("fa-IR"));
            String body = send("POST /t/q value=1").body();
            assertTrue(Pattern.compile("/q/[0-9]{20}\"").matcher(body).find(), body);
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void shouldCreateInOrderKeys() throws Exception {

        List<CompletableFuture<HttpResponse<String>>> posts = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            posts.add(client.sendAsync(request("POST /t/q value=" + i), HttpResponse.BodyHandlers.ofString()));
        }
        for (CompletableFuture<HttpResponse<String>> post : posts) {
            assertEquals(201, post.get().statusCode());
        }
        String listed = send("GET /t/q?sorted=true").body();
        Matcher nodes = Pattern.compile("/q/(\\d{20})\",\"value\":\"\\d+\",\"modifiedIndex\":(\\d+)")
                .matcher(listed);
        long last = 0;
        int count = 0;
        while (nodes.find()) {
            long created = Long.parseLong(nodes.group(2));
            assertTrue(Long.parseLong(nodes.group(1)) <= created && created > last, nodes.group());
            last = created;
            count++;
        }
        assertEquals(40, count, listed);
    }

    @Test
    void shouldExpireNodesWithATtl() throws Exception {

        expect("PUT /t/a value=1&ttl=100", 201, event("set", file("/t/a", "1", 100)));
        expect("PUT /t/a?prevExist=true value=2&ttl=", 200, event("update", file("/t/a", "2"), file("/t/a", "1", 100)));
        CompletableFuture<HttpResponse<String>> wait = wait("/t/b?wait=true&waitIndex=" + index());
        send("PUT /t/b value=1&ttl=1");
        assertEquals(201, send("PUT /t/dir dir=true&ttl=1").statusCode());
        long made = index();
        send("PUT /t/dir/in value=1");
        assertBody("{'action':'set','node':{'key':'/t/b','value':'1','expiration':'T','mi':N,'ci':N}}", wait);
        assertBody(
                "{'action':'expire','node':{'key':'/t/dir','dir':true,'mi':N,'ci':N},"
                        + "'prevNode':{'key':'/t/dir','dir':true,'expiration':'T','mi':N,'ci':N}}",
                wait("/t/dir?wait=true&waitIndex=" + (made + 1)));
        expect("GET /t/dir/in", 404, error(100, "Key not found", "/t/dir"));
        expect("PUT /t/dir/other value=2", 201, event("set", file("/t/dir/other", "2")));
        expect("GET /t/dir?recursive=true", 200, event("get", dir("/t/dir", file("/t/dir/other", "2"))));
    }

    @Test
    void shouldRefreshWithoutNotifyingWatchers() throws Exception {

        send("PUT /t/a value=1&ttl=100");
        CompletableFuture<HttpResponse<String>> wait = wait("/t/a?wait=true");
        expect(
                "PUT /t/a?prevExist=true refresh=true&ttl=200",
                200,
                event("update", file("/t/a", "1", 200), file("/t/a", "1", 100)));
        expect("PUT /t/b refresh=true&ttl=200", 404, error(100, "Key not found", "/t/b"));
        send("PUT /t/a value=2");
        assertBody(event("set", file("/t/a", "2"), file("/t/a", "1", 200)), wait);
    }

    @Test
    void shouldNotifyWatchers() throws Exception {

        CompletableFuture<HttpResponse<String>> file = wait("/t/w/x?wait=true");
        CompletableFuture<HttpResponse<String>> tree = wait("/t/w?wait=true&recursive=true");
        long index = index() + 1;
        send("PUT /t/w/x value=1");
        assertBody(event("set", file("/t/w/x", "1")), file);
        assertBody(event("set", file("/t/w/x", "1")), tree);
        send("PUT /t/w/x value=2");
        String gone = event("delete", dir("/t/w"), dir("/t/w"));
        file = wait("/t/w/x?wait=true");
        tree = wait("/t?wait=true&recursive=true");
        send("DELETE /t/w?recursive=true");
        assertBody(gone, file);
        assertBody(gone, tree);
        assertBody(event("set", file("/t/w/x", "1")), wait("/t/w/x?wait=true&waitIndex=" + index));
        assertBody(gone, wait("/t/w?wait=true&waitIndex=" + (index + 1)));
        send("PUT /t/y value=1");
        send("DELETE /t/y?prevValue=1");
        assertBody(
                event("compareAndDelete", node("/t/y", ""), file("/t/y", "1")),
                wait("/t/y?wait=true&waitIndex=" + index()));
    }

    /** The event after the reported one may be for an invalid value. */
    @Test
    void shouldSendALongPollOnlyOneEvent() throws Exception {

        send("PUT /t/a value=1");
        HttpResponse<String> deleted = send("DELETE /t/a");
        String index = deleted.headers().firstValue("X-Etcd-Index").orElseThrow();
        send("PUT /t/a value=2");
        var removal =
                RequestOp.newBuilder().setRequestDeleteRange(delete("\0v2\0n\0" + directory.substring(1) + "\0a", ""));
        node.kv()
                .txn(TxnRequest.newBuilder()
                        .addSuccess(removal)
                        .addSuccess(putOp(put("\0v2\0a", "x")))
                        .build());
        String before = stats();
        assertBody(event("delete", node("/t/a", ""), file("/t/a", "1")), wait("/t/a?wait=true&waitIndex=" + index));
        index(); // ordered after the second change
        assertEquals(watchers(before), watchers(stats()));
    }

    private static String watchers(String stats) {
        return stats.substring(stats.lastIndexOf(':'));
    }

    @Test
    void shouldReportACompactedIndex() throws Exception {

        send("PUT /t/a value=1");
        long index = index();
        send("PUT /t/a value=2");
        node.kv().compact(compaction(index + 1).build());
        HttpResponse<String> response = wait("/t/a?wait=true&waitIndex=1").get();
        assertEquals(400, response.statusCode());
        String text = "The event in requested index is outdated and cleared";
        String cause = "the requested history has been cleared [" + (index + 1) + "/1]";
        assertEquals(error(401, text, cause), stripped(response.body()));
    }

    @Test
    void shouldEndTheWatchOfADisconnectedClient() throws Exception {

        try (Socket socket = node.connect()) {
            socket.getOutputStream()
                    .write("GET /v2/keys/left?wait=true HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertEquals("HTTP/1.1 200 OK", in.readLine());
            assertTrue(stats().endsWith("\"watchers\":1}"), stats());
        }
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!stats().endsWith("\"watchers\":0}") && System.nanoTime() - deadlineNs < 0) {
            Thread.onSpinWait();
        }
        assertTrue(stats().endsWith("\"watchers\":0}"), stats());
    }

    @Test
    void shouldRefuseInvalidParameters() throws Exception {

        expect(
                "PUT /t/a?prevIndex=x value=1",
                400,
                wrong(203, "The given index in POST form is not a number", "\\\"prevIndex\\\""));
        expect(
                "GET /t/a?waitIndex=x",
                400,
                wrong(203, "The given index in POST form is not a number", "\\\"waitIndex\\\""));
        expect("GET /t/a?recursive=x", 400, wrong(209, "Invalid field", "\\\"recursive\\\""));
        expect("GET /t/a?quorum=x", 400, wrong(209, "Invalid field", "\\\"quorum\\\""));
        expect("PUT /t/a?prevExist=x value=1", 400, wrong(209, "Invalid field", "prevExist"));
        expect(
                "PUT /t/a value=1&ttl=abc",
                400,
                wrong(202, "The given TTL in POST form is not a number", "\\\"ttl\\\""));
        expect(
                "PUT /t/a?prevValue= value=1",
                400,
                "{'errorCode':201,'message':'PrevValue is Required in POST form',"
                        + "'cause':'\\\"prevValue\\\" cannot be empty','index':0}");
        expect("PUT /t/a value=%zz", 400, zeroError(210, "Invalid POST form", "invalid URL escape \\\"%zz\\\""));
        expect(
                "PUT /t/a value=1&refresh=true&ttl=1",
                400,
                zeroError(211, "Value provided on refresh", "A value was provided on a refresh"));
        expect("PUT /t/a refresh=true", 400, zeroError(212, "A TTL must be provided on refresh", "No TTL value set"));
        expect(
                "PUT /t/a?wait=true value=1",
                400,
                zeroError(209, "Invalid field", "\\\"wait\\\" can only be used with GET requests"));
        assertEquals(405, send("PATCH /t/a value=1").statusCode());
        assertEquals(301, send("GET /t//a").statusCode());
        expect(
                "PUT /t/" + "x/".repeat(60) + "y value=1",
                400,
                zeroError(210, "Invalid POST form", "more than 60 names in /t/" + "x/".repeat(60) + "y"));
        assertEquals(404, node.get("/v2/nothing").statusCode());
    }

    @Test
    void shouldListTheMembers() throws Exception {
        String members = node.get("/v2/members").body();
        assertTrue(
                members.matches("\\{\"members\":\\[\\{\"id\":\"[0-9a-f]+\",\"name\":\"default\","
                        + "\"peerURLs\":\\[\"http://[^\"]+\"],\"clientURLs\":\\[\"http://[^\"]+\"]}]}\n"),
                members);
        assertTrue(node.get("/v2/stats/self").body().contains("\"state\":\"StateLeader\""));
        assertTrue(node.get("/v2/stats/leader").body().endsWith("\"followers\":{}}"));
        assertTrue(node.get("/v2/machines").body().startsWith("http://"));
        assertEquals(
                405,
                node.send(TestNode.request(node.port(), "PUT", "/v2/members", ""))
                        .statusCode());
    }

    @Test
    void shouldBeDisabledByDefault(@TempDir Path path) throws Exception {
        try (TestNode without = new TestNode(path)) {
            assertEquals(404, without.get("/v2/keys").statusCode());
        }
    }

    // ---- helpers that send one request per line

    private void expect(String line, int status, String body) throws Exception {
        HttpResponse<String> response = send(line);
        assertEquals(
                body.replace("'mi'", "'modifiedIndex'").replace("'ci'", "'createdIndex'"),
                stripped(response.body()),
                line);
        assertEquals(status, response.statusCode(), line);
    }

    private void assertBody(String body, CompletableFuture<HttpResponse<String>> response) throws Exception {
        assertEquals(
                body.replace("'mi'", "'modifiedIndex'").replace("'ci'", "'createdIndex'"),
                stripped(response.get(30, TimeUnit.SECONDS).body())
                        .replaceAll(",'ttl':1(?=[,}])", "")
                        .replaceAll("'ttl':9\\d(?=[,}])", "'ttl':100") // a few seconds may have passed
                        .replaceAll("'ttl':19\\d(?=[,}])", "'ttl':200"));
    }

    private String stripped(String body) {
        String plain = TIME.matcher(INDEX.matcher(body).replaceAll("$1\":N")).replaceAll("\"expiration\":\"T\"");
        return plain.replace('"', '\'')
                .replace("\\'", "\\\"")
                .replace(directory + "/", "/t/")
                .replace(directory + "'", "/t'")
                .trim();
    }

    private static String event(String action, String node) {
        return "{'action':'" + action + "','node':" + node + "}";
    }

    private static String event(String action, String node, String previous) {
        return event(action, node + ",'prevNode':" + previous);
    }

    private static String file(String key, String value) {
        return node(key, ",'value':'" + value + "'");
    }

    private static String file(String key, String value, int ttl) {
        return node(key, ",'value':'" + value + "','expiration':'T','ttl':" + ttl);
    }

    private static String dir(String key, String... children) {
        return node(key, ",'dir':true" + (children.length == 0 ? "" : ",'nodes':[" + String.join(",", children) + "]"));
    }

    private static String node(String key, String fields) {
        return "{'key':'" + key + "'" + fields + ",'mi':N,'ci':N}";
    }

    private static String error(int code, String text, String cause) {
        return zeroError(code, text, cause).replace("'index':0", "'index':N");
    }

    private static String wrong(int code, String text, String field) {
        return zeroError(code, text, "invalid value for " + field);
    }

    private static String zeroError(int code, String text, String cause) {
        return "{'errorCode':" + code + ",'message':'" + text + "','cause':'" + cause + "','index':0}";
    }

    private long index() throws Exception {
        return Long.parseLong(
                send("GET /t").headers().firstValue("X-Etcd-Index").orElseThrow());
    }

    private CompletableFuture<HttpResponse<String>> wait(String path) throws Exception {
        String before = stats();
        long waiting = Long.parseLong(before.replaceAll(".*:(\\d+)}", "$1"));
        CompletableFuture<HttpResponse<String>> response =
                client.sendAsync(request("GET " + path), HttpResponse.BodyHandlers.ofString());
        while (!response.isDone() && !stats().endsWith(":" + (waiting + 1) + "}")) {
            Thread.onSpinWait(); // until the long poll has started
        }
        index(); // ordered after the watch, which has therefore started
        return response;
    }

    private String stats() throws Exception {
        return node.get("/v2/stats/store").body();
    }

    private HttpResponse<String> send(String line) throws IOException, InterruptedException {
        return client.send(request(line), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest request(String line) {
        String[] parts = line.split(" ", 3);
        String path = parts[1].replaceFirst("^/t(?=[/?]|$)", directory);
        return TestNode.request(node.port(), parts[0], "/v2/keys" + path, parts.length > 2 ? parts[2] : "")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .build();
    }
}
