package io.stele.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.stele.transport.client.HttpAccess;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A browser's request that arrives at a container's own address, because the host forwards a port to it. */
final class HostAndOriginFilterTest {
    private static final String PATH = "/v3/kv/range";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | site.example:2379 | false | http://127.0.0.1:2379
            false | site.example:2379 | false | http://localhost:2379 http://[::1]:2379
            true  | localhost:2379    | false | http://127.0.0.1:2379
            true  | 172.17.0.2:2379   | false | http://127.0.0.1:2379
            true  | host.example:2379 | true  | http://127.0.0.1:2379
            true  | host.example:2379 | false | http://127.0.0.1:2379 http://172.17.0.2:2379
            """)
    void shouldRefuseAForeignNameIfOnlyLoopbackIsAdvertised(
            boolean isAdmitted, String host, boolean isMetricsListener, String advertised) {
        BrowserRules rules = new BrowserRules(HttpAccess.DEFAULT, List.of(advertised.split(" ", -1)));
        HostAndOriginFilter filter = new HostAndOriginFilter(HttpAccess.DEFAULT, rules, isMetricsListener);
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, PATH);
        request.headers().set("Host", host).set("Origin", "http://" + host);
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress localAddress0() {
                return new InetSocketAddress("172.17.0.2", 2379);
            }
        };
        assertEquals(isAdmitted, filter.admits(channel, request, PATH, true));
        channel.finishAndReleaseAll();
    }
}
