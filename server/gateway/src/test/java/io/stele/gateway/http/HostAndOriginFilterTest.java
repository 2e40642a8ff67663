package io.stele.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.stele.transport.server.port.HttpAccess;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests at an address other than loopback. {@code ForeignPageTest} has the rules that hold for all addresses. */
final class HostAndOriginFilterTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # DNS rebinding
            false | 2379 | POST /v3/kv/range | site.example:2379 | Origin: http://site.example:2379
            false | 2379 | POST /v3/kv/range | site.example:2379 | Origin: null; Stele-Page: 1
            false | 2379 | POST /v2/keys/a | site.example:2379 | Origin: https://site.example:2379
            false | 2379 | GET /v3/watch | s.io | Origin: http://s.io; Upgrade: websocket; User-Agent: Mozilla/5.0
            false | 2379 | GET /v2/keys | site.example:2379 | User-Agent: node; Accept-Language: *
            false | 2379 | GET /v2/keys | s.io:2379 | User-Agent: Mozilla/5.0 PowerShell/7.4; Accept-Language: en
            false | 2381 | GET /ui/data | site.example:2381 | Accept: */*
            false | 80   | POST /v3/kv/range | site.example | Origin: http://site.example; X-Forwarded-For: 10.0.0.1
            # Another port of the same host
            false | 80   | POST /v3/kv/range | 192.0.2.1 | Origin: http://192.0.2.1:3000
            false | 2379 | POST /v3/kv/range | ui.example | Origin: http://ui.example:3000; X-Forwarded-Port: 8080
            false | 2379 | POST /v3/kv/range | ui.example:8080 | Origin: http://ui.example:3000; X-Real-IP: 10.0.0.1
            false | 2379 | POST /v3/kv/range | ui.example | Origin: http://site.example:8080; X-Forwarded-Port: 8080
            # The member's own page, and one that --cors names
            true  | 2379 | POST /v3/kv/range | 192.0.2.1:2379 | Origin: http://192.0.2.1:2379
            true  | 80   | POST /v3/kv/range | [fd00::1] | Origin: http://[fd00::1]
            true  | 2379 | POST /v3/kv/range | stele.example:2379 | Origin: http://stele.example:2379
            true  | 2379 | POST /v3/kv/range | alias.example:2379 | Origin: https://app.example
            # A page on the origin of a proxy that drops or adds the port
            true  | 2379 | POST /v3/kv/range | ui.example | Origin: http://ui.example:8080; X-Forwarded-Port: 8080
            true  | 2379 | POST /v3/kv/range | ui.example | Origin: http://ui.example:8080
            true  | 2379 | POST /v3/kv/range | ui.example:80 | Origin: http://ui.example
            true  | 2379 | POST /v3/kv/range | upstream | Origin: http://ui.example:8080; X-Forwarded-Host: ui.example
            true  | 2379 | GET /v2/keys | ui.example | Accept-Language: en; X-Real-IP: 10.0.0.1
            # A proxy that terminates TLS at the member's own port number
            true  | 2379 | POST /v3/kv/range | lb.test:2379 | Origin: https://lb.test:2379; Sec-Fetch-Site: same-origin
            true  | 2379 | POST /v3/kv/range | lb.test:2379 | Origin: https://lb.test:2379; X-Forwarded-Proto: https
            true  | 2379 | POST /v3/kv/range | lb.test:2379 | Origin: https://lb.test:2379; Stele-Page: 1
            true  | 2379 | GET /v3/watch | b:2379 | Origin: https://b:2379; Upgrade: websocket; Accept-Language: en
            # Programs
            true  | 2379 | POST /v3/kv/range | etcd:2379 | User-Agent: curl/8.5.0
            true  | 2379 | POST /v3/kv/range | etcd:2379 | User-Agent: node; Accept-Language: *; Sec-Fetch-Mode: cors
            true  | 2379 | GET /v2/keys | etcd:2379 | User-Agent: node; Accept-Language: *; Sec-Fetch-Mode: cors
            true  | 2379 | GET /v2/keys | etcd:2379 | User-Agent: Mozilla/5.0 WindowsPowerShell/5.1
            true  | 2379 | GET /v2/keys | etcd:2379 | User-Agent: python-requests/2.32
            true  | 2379 | GET /v3/watch | etcd:2379 | Origin: http://etcd:2379; Upgrade: websocket
            true  | 2379 | GET /version | etcd:2379 | User-Agent: Deno/2.1; Accept-Language: *
            true  | 2381 | GET /metrics | etcd:2381 | User-Agent: Prometheus/3.5.0
            true  | 2381 | GET /readyz | etcd:2381 | User-Agent: kube-probe/1.33
            true  | 2381 | GET /health | etcd:2381 | User-Agent: Mozilla/5.0; Accept-Language: en
            """)
    void shouldRefuseOnlyOtherSites(boolean isAdmitted, int port, String line, String host, String headers) {
        HttpAccess access = new HttpAccess(List.of("https://app.example"), List.of(), true);
        BrowserRules rules = new BrowserRules(access, List.of("http://stele.example:2379"));
        HostAndOriginFilter filter = new HostAndOriginFilter(access, rules, port == 2381);
        String[] words = line.split(" ", 2);
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(words[0]), words[1]);
        request.headers().set("Host", host);
        for (String header : headers.split("; ", -1)) {
            request.headers().set(header.split(": ", 2)[0], header.split(": ", 2)[1]);
        }
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress localAddress0() {
                return new InetSocketAddress("192.0.2.1", port);
            }
        };
        assertEquals(isAdmitted, filter.admits(channel, request, words[1], true));
        channel.finishAndReleaseAll();
    }
}
