package io.stele.ctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.ctl.text.CliException;
import io.stele.transport.dns.SrvLookup.Target;
import java.util.List;
import javax.naming.NamingException;
import org.junit.jupiter.api.Test;

final class SrvDiscoveryTest {
    private static List<Target> find(String service) throws NamingException {
        return switch (service) {
            case "_etcd-client-ssl._tcp.db.example" -> List.of(new Target("a", 1), new Target("b", 2));
            case "_etcd-client._tcp.db.example", "_etcd-client-blue._tcp.db.example" -> List.of(new Target("c", 3));
            default -> throw new NamingException("server failure");
        };
    }

    private static List<String> endpoints(String suffix, boolean allowsPlaintext) {
        return SrvDiscovery.endpoints(SrvDiscoveryTest::find, "db.example", suffix, allowsPlaintext);
    }

    @Test
    void shouldFindTheEndpointsOfBothSchemes() {
        assertEquals(List.of("https://a:1", "https://b:2", "http://c:3"), endpoints("", true));
        assertEquals(List.of("http://c:3"), endpoints("blue", true));
    }

    @Test
    void shouldTakeOnlyTlsEndpointsOnRequest() {
        assertEquals(List.of("https://a:1", "https://b:2"), endpoints("", false));
        assertEquals(
                "--discovery-srv: found no _etcd-client-ssl-blue._tcp.db.example SRV records: server failure",
                assertThrows(CliException.class, () -> endpoints("blue", false)).getMessage());
    }
}
