package io.stele.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.port.PortUse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sleep is longer than the test, so the test fails unless the node is woken. */
@Timeout(60)
class NodeSleepTest {

    private final InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** With one put at a time, every put waits for a peer's packet, whichever thread serves the clients. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldWakeUpForAPeerPacket(int ioThreads) throws IOException {
        PeerSockets sockets = new PeerSockets(false);
        try (DatagramChannel early = DatagramChannel.open().bind(anywhere);
                DatagramChannel late = DatagramChannel.open().bind(anywhere);
                DatagramChannel peer = DatagramChannel.open()) {
            early.configureBlocking(false);
            late.configureBlocking(false);
            Runnable earlyEnd = sockets.watch(early, () -> {});
            NodeSleep sleep = new NodeSleep(context(), ioThreads, 0, sockets);
            Runnable lateEnd;
            try (NettyClientLink link = sleep.link()) {
                lateEnd = sockets.watch(late, () -> {});
                for (DatagramChannel socket : List.of(early, late, early)) {
                    peer.send(ByteBuffer.allocate(1), socket.getLocalAddress());
                    sleep.idle().idle();
                }
                earlyEnd.run();
                assertEquals(0, link.listenPorts().connectionCount());
            }
            lateEnd.run(); // the peer network is closed last
        }
    }

    private ClientLinkContext context() {
        return new ClientLinkContext().identity(1, 1, "a", "1").address(anywhere, PortUse.CLIENTS, List.of());
    }
}
