package io.stele.gateway;

import static io.stele.gateway.Rpc.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** CORS, the host allow-list and WebSockets, on a member that allows one origin list and one host name. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class BrowserTest {
    private static final String FRIEND = "https://friend.example";
    private static final int LONG_VALUES = 8;

    private final HttpClient client = HttpClient.newHttpClient();

    @AutoClose
    private final TestNode node = TestNode.temporary("--cors", FRIEND, "--host-whitelist", "127.0.0.1,stele.example");

    private String ask(String host, String origin) throws IOException {
        return node.exchange(
                "GET /version HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin + "\r\nConnection: close\r\n\r\n");
    }

    @Test
    void shouldServeOnlyAllowedOrigins() throws IOException {
        assertTrue(ask("stele.example:2379", FRIEND).contains("access-control-allow-origin: " + FRIEND));
        String otherOrigin = ask("stele.example", "https://stranger.example");
        assertTrue(otherOrigin.startsWith("HTTP/1.1 403") && !otherOrigin.contains("access-control"), otherOrigin);
    }

    /** An incomplete WebSocket upgrade gets a response, even when pipelined behind another request. */
    @Test
    void shouldRespondToAnIncompleteUpgrade() throws IOException {
        String put = "POST /v3/kv/put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 15\r\n\r\n{\"key\":\"YQ==\"}\n";
        String watch = "GET /v3/watch HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nConnection: ";
        assertEquals("HTTP/1.1 501", secondAnswer(put + watch + "close\r\n\r\n"));
        assertEquals("HTTP/1.1 400", secondAnswer(put + watch + "upgrade\r\n\r\n"));
    }

    private String secondAnswer(String requests) throws IOException {
        String answers = node.exchange(requests);
        return answers.substring(answers.lastIndexOf("HTTP/1.1 ")).substring(0, 12);
    }

    @Test
    void shouldRefuseAnUnknownHost() throws IOException {
        String answer = ask("rebound.example:2379", FRIEND);
        assertTrue(answer.startsWith("HTTP/1.1 421") && answer.contains("CVE-2018-5702"), answer);
    }

    @Test
    void shouldServeACallOverAWebSocket() throws Exception {
        SocketListener listener = new SocketListener();
        WebSocket socket = open("/v3/watch", FRIEND, listener).join();
        socket.sendText("{\"create_request\":{\"key\":\"aw==\"}}", true).join();
        assertTrue(listener.next().contains("\"created\":true"));
        socket.sendText("{\"create_request\":", false).join();
        socket.sendText("{\"key\":\"aw==\",\"watch_id\":7}}", true).join();
        assertTrue(listener.next().contains("\"watch_id\":\"7\",\"created\":true"));
        socket.sendText("{\"cancel_request\":{\"watch_id\":7}}", true).join();
        assertTrue(listener.next().contains("\"canceled\":true"));
        socket.sendText("nonsense", true).join();
        assertTrue(listener.next().startsWith("{\"error\":{\"code\":3,"));
        assertEquals("closed", listener.next());
        assertTrue(node.endsWatches());
    }

    /** As over HTTP, printing the list would copy it several times on the heap. */
    @Test
    void shouldSendALongListOnAWebSocket() throws Exception {
        KVGrpc.KVBlockingStub store = node.kv();
        for (int i = 0; i < LONG_VALUES; i++) {
            var unused = store.put(put("long" + i, new byte[1 << 20]));
        }
        SocketListener listener = new SocketListener();
        WebSocket socket = open("/v3/kv/range", FRIEND, listener).join();
        socket.sendText("{\"key\":\"bG9uZw==\",\"range_end\":\"bG9uaA==\"}", true)
                .join();
        String list = listener.next();
        assertTrue(list.length() > LONG_VALUES << 20 && list.endsWith("\"count\":\"" + LONG_VALUES + "\"}"));
        assertEquals("closed", listener.next());
    }

    @Test
    void shouldRefuseAWebSocketFromAnotherOrigin() {
        var opening = open("/v3/watch", "https://stranger.example", new SocketListener());
        assertThrows(CompletionException.class, opening::join);
    }

    private CompletableFuture<WebSocket> open(String path, String origin, SocketListener listener) {
        return client.newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create("ws://127.0.0.1:" + node.port() + path), listener);
    }

    /** Collects a WebSocket's messages. */
    private static final class SocketListener implements WebSocket.Listener {
        private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        private final StringBuilder message = new StringBuilder();

        String next() throws InterruptedException {
            return String.valueOf(messages.poll(60, TimeUnit.SECONDS));
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
                messages.add(message.toString());
                message.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            messages.add("closed");
            return null;
        }
    }
}
