package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class PeerDialerTest {
    @Test
    @EnabledOnOs(OS.LINUX) // for a second loopback address
    void shouldDialFromItsLocalAddress() throws IOException {
        InetAddress local = InetAddress.getByName("127.0.0.2");
        PeerDialer dialer = new PeerDialer(null, local, List.of(), List.of());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0]);
                Socket socket = dialer.connect(new PeerAddress("127.0.0.1", server.getLocalPort()), 60_000)) {
            assertEquals(local, socket.getLocalAddress());
        }
        assertTrue(dialer.sourceFor(InetAddress.getByAddress(new byte[16]))
                .getAddress()
                .isAnyLocalAddress());
    }

    @Test
    void shouldChooseTheFirstLiteralThatPeersCanReach() {
        List<PeerAddress> urls = Stream.of("localhost", "127.0.0.1", "0.0.0.0", "192.0.2.1", "192.0.2.2")
                .map(host -> new PeerAddress(host, 2380))
                .toList();
        assertEquals("192.0.2.1", PeerDialer.firstRoutable(urls).getHostAddress());
        assertNull(PeerDialer.firstRoutable(urls.subList(0, 3)));
    }
}
