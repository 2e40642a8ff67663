package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerLocatorTest {
    @ParameterizedTest
    @ValueSource(strings = {"localhost", "a.dc1", "bad.cafe", "node-1"})
    void shouldNotResolveNamesOnTheCallersThread(String name) {
        assertNull(locator(Set.of(), new PeerAddress(name, 1)).target());
    }

    @Test
    void shouldTakeLiteralsAtOnce() {
        PeerTarget v4 = locator(Set.of(), new PeerAddress("127.0.0.7", 1)).target();
        PeerTarget v6 = locator(Set.of(), new PeerAddress("::1", 1)).target();

        assertEquals("127.0.0.7:1", PeerTarget.endpoint(v4.address()));
        assertEquals("[0:0:0:0:0:0:0:1]:1", PeerTarget.endpoint(v6.address()));
    }

    @Test
    void shouldCycleThroughTheAddressesWhoseTcpPortIsOpen() {
        PeerLocator locator = locator(
                Set.of(2, 3), new PeerAddress("::1", 1), new PeerAddress("127.0.0.1", 2), new PeerAddress("::1", 3));

        for (int port : new int[] {2, 3, 2}) {
            locator.search();
            assertEquals(port, locator.target().address().getPort());
        }
        assertEquals(3, locator.openCount());
    }

    private static PeerLocator locator(Set<Integer> openPorts, PeerAddress... urls) {
        return new PeerLocator(List.of(urls), null, address -> openPorts.contains(address.getPort()), Assertions::fail);
    }
}
