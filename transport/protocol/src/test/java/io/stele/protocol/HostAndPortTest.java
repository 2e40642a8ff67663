package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostAndPortTest {
    @ParameterizedTest
    @CsvSource({
        "http://host:1, host, 1",
        "http://host, host, -1",
        "http://[::1]:1, ::1, 1",
        "http://127.0.0.1:1, 127.0.0.1, 1",
        "http://stele_node_1:2379, stele_node_1, 2379",
        "http://_a.b-c.d_e:1/path, _a.b-c.d_e, 1",
        "http://under_score, under_score, -1",
        "http://member.3f2a:1, member.3f2a, 1",
        "http://shop_etcd.local.:1, shop_etcd.local., 1",
        "http://shop_etcd.1:1, shop_etcd.1, 1",
    })
    void shouldAcceptValidHostNames(String url, String host, int port) {
        assertEquals(new HostAndPort(host, port), HostAndPort.of(URI.create(url)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http:/path",
                "mailto:a",
                "http://:1",
                "http://1.2.3.400:1",
                "http://a_b:",
                "http://a_b:x",
                "http://a_b:-1",
                "http://a_b:999999",
                "http://user@a_b:1",
                "http://a_b..c:1",
                "http://.a_b:1",
                "http://a_b-:1",
                "http://a_b.-c:1",
                "http://a%5fb:1",
                "http://h\u00f6st:1",
            })
    void shouldRefuseInvalidHosts(String url) {
        assertNull(HostAndPort.of(URI.create(url)));
    }
}
