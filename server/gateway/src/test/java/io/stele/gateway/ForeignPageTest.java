package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What browsers, proxies and other clients get from a member without {@code --cors} and {@code --host-whitelist}. */
@TestInstance(Lifecycle.PER_CLASS)
final class ForeignPageTest {
    @AutoClose
    private final TestNode node = TestNode.temporary(
            "--enable-v2",
            "--listen-metrics-urls",
            "http://127.0.0.1:0",
            "--advertise-client-urls",
            "http://stele.example:2379");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Other sites
            403 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: http://site.example
            403 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: null
            403 | POST /v3/kv/range | localhost:2379 | Origin: http://localhost:3000
            403 | POST /v3/kv/range | localhost:2379 | Origin: http://localhost:3000; Sec-Fetch-Site: same-site
            403 | POST /v3/kv/range | localhost | Origin: null; Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document
            403 | OPTIONS /v3/kv/range | 127.0.0.1:2379 | Origin: http://site.example
            403 | GET /v3/watch | localhost | Origin: http://site.example; Upgrade: websocket; Connection: upgrade
            403 | POST /v2/keys/a | 127.0.0.1:2379 | Origin: http://site.example
            403 | GET /v2/keys | 127.0.0.1:2379 | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: script
            # DNS rebinding
            421 | POST /v3/kv/range | site.example:2379 | Origin: http://site.example:2379
            421 | POST /v3/kv/range | site.example:2379 | Origin: http://site.example:2379; Stele-Page: 1
            421 | POST /v3/kv/range | localhost.site.example:2379 | Origin: http://localhost.site.example:2379
            421 | GET /v2/keys | site.example:2379 | User-Agent: curl; Accept-Language: en
            421 | GET /v2/keys | site.example:2379 | User-Agent: Mozilla/5.0
            421 | GET /ui/data | site.example:2379 | X-Forwarded-Proto: https
            # The member's own page, and links to it
            200 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: http://127.0.0.1:2379
            200 | POST /v3/kv/range | [::1]:2379 | Origin: http://[::1]:2379
            200 | POST /v3/kv/range | localhost:12379 | Origin: http://localhost:12379; Sec-Fetch-Site: same-origin
            200 | POST /v3/kv/range | stele.example:2379 | Origin: http://stele.example:2379
            200 | GET /ui | localhost:2379 | Sec-Fetch-Site: none; Sec-Fetch-Dest: document
            200 | GET /ui | localhost:2379 | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document
            # Proxies that rewrite the host
            200 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: https://ui.example; Sec-Fetch-Site: same-origin
            200 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: http://ui.example; Stele-Page: 1
            200 | POST /v3/kv/range | 127.0.0.1:2379 | Origin: http://ui.example; X-Forwarded-Host: ui.example
            # Proxies that keep it
            200 | POST /v3/kv/range | ui.example:8443 | Origin: https://ui.example:8443; Sec-Fetch-Site: same-origin
            200 | GET /ui/data | ui.example:8443 | Sec-Fetch-Site: same-origin
            200 | POST /v3/kv/range | ui.example | Origin: https://ui.example
            200 | GET /ui/data | ui.example | X-Forwarded-For: 10.0.0.1
            200 | GET /ui/data | ui.example:8080 | X-Forwarded-For: 10.0.0.1
            403 | POST /v3/kv/range | ui.example | Origin: https://site.example; Sec-Fetch-Site: cross-site
            # Other clients
            200 | POST /v3/kv/range | alias.example:2379 | Sec-Fetch-Mode: cors
            200 | GET /readyz | alias.example:2379 | User-Agent: kube-probe/1.33
            200 | GET /v2/keys | alias.example:2379 | User-Agent: Go-http-client/1.1
            200 | GET /health | alias.example:2379 | User-Agent: Mozilla/5.0 PowerShell/7.4
            """)
    void shouldRefuseOnlyOtherSites(int expected, String request, String host, String headers) throws IOException {
        assertEquals(expected, status(node.port(), request, host, headers, "{\"key\":\"YQ==\"}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            403 | GET /ui/data | 127.0.0.1:2381 | Origin: http://site.example
            403 | GET /metrics | 127.0.0.1:2381 | Sec-Fetch-Site: cross-site
            421 | GET /ui/data | site.example:2381 | Accept: */*
            421 | GET /metrics | site.example:2381 | Accept-Language: en
            200 | GET /metrics | alias.example:2381 | User-Agent: Prometheus/3.5.0
            200 | GET /ui/data | localhost:2381 | Sec-Fetch-Site: same-origin
            """)
    void shouldProtectTheMetricsPort(int expected, String request, String host, String headers) throws IOException {
        assertEquals(expected, status(node.metricsPort(), request, host, headers, ""));
    }

    @Test
    void shouldNotRunARefusedWrite() throws Exception {
        String key = "{\"key\":\"Yg==\"}";
        assertEquals(403, status(node.port(), "POST /v3/kv/put", "127.0.0.1", "Origin: http://site.example", key));
        assertFalse(node.post("/v3/kv/range", key).body().contains("kvs"));
    }

    @Test
    void shouldAllowEverythingAsEtcdDoesWhenAskedTo() throws IOException {
        try (TestNode open = TestNode.temporary("--cors", "*", "--host-whitelist", "*")) {
            String answer = open.exchange("""
                    GET /version HTTP/1.1\r
                    Host: site.example:2379\r
                    Origin: http://other.example\r
                    Connection: close\r
                    \r
                    """);
            assertTrue(answer.startsWith("HTTP/1.1 200") && answer.contains("access-control-allow-origin: *"), answer);
        }
    }

    private static int status(int port, String request, String host, String headers, String body) throws IOException {
        String text = request + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers.replace("; ", "\r\n")
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write(text.replace("site.example:2379", "site.example:" + port)
                            .getBytes(UTF_8));
            String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
            return Integer.parseInt(line.split(" ", -1)[1]);
        }
    }
}
