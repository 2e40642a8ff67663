package io.stele.server.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.settings.ListenUrl;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EtcdPortsTest {
    private static final String REMOTE = "http://192.0.2.1:2379";
    private static final String LOCAL = "http://127.0.0.1:2379";
    private static final String WILDCARD = "http://0.0.0.0:2380";

    @Test
    void shouldNotTakeThisHostsPortsForThoseOfARemoteEtcd() {
        assertEquals(List.of(REMOTE), watched(REMOTE, List.of(LOCAL, WILDCARD)));
    }

    @Test
    void shouldWatchAllPortsOfALocalEtcd() {
        assertEquals(List.of(LOCAL, WILDCARD), watched(LOCAL, List.of(LOCAL, WILDCARD)));
        assertEquals(List.of(WILDCARD, LOCAL), watched(WILDCARD, List.of(LOCAL)));
    }

    private static List<String> watched(String endpoint, List<String> memberUrls) {
        return new EtcdPorts(List.of(endpoint), memberUrls)
                .urls.stream().map(ListenUrl::toString).toList();
    }
}
