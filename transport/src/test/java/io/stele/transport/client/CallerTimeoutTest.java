package io.stele.transport.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.Requests;
import io.stele.transport.SendResult;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node learns how long the caller of each request waits: never less than that, and little more. */
@Timeout(60)
class CallerTimeoutTest implements ServerHandler {
    private static final int COUNT = 500;

    private final CompletableFuture<ServerConnection> connected = new CompletableFuture<>();

    @Test
    void shouldPassEachTimeoutToTheNode() throws Exception {
        ClientLinkContext context =
                new ClientLinkContext().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (NettyClientLink link = new NettyClientLink(context);
                Dialer dialer = new Dialer(new DialerContext())) {
            dialer.dial("127.0.0.1", link.ports()[0], this);
            ServerConnection connection = connected.get();
            SplittableRandom random = new SplittableRandom(1);
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            int length = Requests.put(buffer, 0, 0, "key", new byte[1]);
            List<Long> sentNs = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                sentNs.add(i % 3 == 2 ? sentNs.get(i - 1) : random.nextLong(1L << random.nextInt(1, 48)));
                assertEquals(SendResult.QUEUED, connection.send(buffer, 0, length, i + 1, sentNs.get(i)));
            }

            List<Long> receivedNs = receive(link);

            for (int i = 0; i < COUNT; i++) {
                long excessNs = receivedNs.get(i) - sentNs.get(i);
                long excessNsMax = sentNs.get(i) / 25 + TimeUnit.MILLISECONDS.toNanos(2);
                assertTrue(receivedNs.get(i) > 0 && excessNs >= 0 && excessNs <= excessNsMax, "request " + i);
            }
        }
    }

    private static List<Long> receive(ClientLink link) {
        List<Long> timeoutsNs = new ArrayList<>();
        ClientHandler node = new ClientHandler() {
            @Override
            public void onConnected(long connectionId) {}

            @Override
            public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
                timeoutsNs.add(link.timeoutNs());
            }

            @Override
            public void onDisconnected(long connectionId) {
                throw new AssertionError("the connection has ended");
            }
        };
        while (timeoutsNs.size() < COUNT) {
            link.poll(node, COUNT);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return timeoutsNs;
    }

    @Override
    public void onConnected(ServerConnection connection, ServerIdentity identity) {
        connected.complete(connection);
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {}

    @Override
    public void onSent(long correlationId) {}

    @Override
    public void onUnsent(long correlationId) {}

    @Override
    public void onClosed(String text) {
        connected.completeExceptionally(new AssertionError(text));
    }
}
