package io.stele.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.transport.client.ClientLinkContext;
import io.stele.transport.client.NettyClientLink;
import io.stele.transport.client.PortUse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Longer than the test, so the test fails unless the sleep is interrupted. */
@Timeout(60)
class NodeSleepTest {
    private static final long LONG_NS = TimeUnit.HOURS.toNanos(1);

    private final InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** With one put at a time, every put waits for a peer's packet, whichever thread serves the clients. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldWakeUpForAPeerPacket(int ioThreads) throws IOException {
        PeerSockets sockets = new PeerSockets();
        try (DatagramChannel early = DatagramChannel.open().bind(anywhere);
                DatagramChannel late = DatagramChannel.open().bind(anywhere);
                DatagramChannel peer = DatagramChannel.open()) {
            early.configureBlocking(false);
            late.configureBlocking(false);
            Runnable earlyEnd = sockets.watch(early, () -> {});
            NodeSleep sleep = new NodeSleep(context(), ioThreads, 0, LONG_NS, sockets);
            Runnable lateEnd;
            try (NettyClientLink link = sleep.link()) {
                lateEnd = sockets.watch(late, () -> {});
                for (DatagramChannel socket : List.of(early, late, early)) {
                    sleep.idle().idle(); // from here on the node requests a wake-up
                    peer.send(ByteBuffer.allocate(1), socket.getLocalAddress());
                    sleep.idle().idle();
                }
                earlyEnd.run();
                assertEquals(0, link.connectionCount());
            }
            lateEnd.run(); // the peer network is closed last
        }
    }

    private ClientLinkContext context() {
        return new ClientLinkContext().identity(1, 1, "a", "1").address(anywhere, PortUse.CLIENTS, List.of());
    }
}
