package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.Requests;
import io.stele.protocol.SendResult;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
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

/**
 * The node learns how much longer the caller of each request waits, and its whole timeout: never less than those, and
 * little more. A wait in the client counts for half of the whole timeout at most.
 */
@Timeout(60)
class CallerTimeoutTest implements ServerHandler {
    private static final int COUNT = 500;

    private record Times(long leftNs, long wholeNs) {}

    private final CompletableFuture<ServerConnection> connected = new CompletableFuture<>();

    @Test
    void shouldPassEachTimeoutToTheNode() throws Exception {
        ClientLinkContext context = new ClientLinkContext()
                .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .handshakeTimeoutNs(TimeUnit.MINUTES.toNanos(1));
        try (NettyClientLink link = new NettyClientLink(context);
                Dialer dialer = new Dialer(new DialerContext().connectTimeoutNs(TimeUnit.MINUTES.toNanos(1)))) {
            dialer.open("127.0.0.1", link.ports()[0], null, this);
            ServerConnection connection = connected.get();
            SplittableRandom random = new SplittableRandom(1);
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            int length = Requests.put(buffer, 0, 0, "key", new byte[1]);
            List<Times> sent = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                long leftNs = i % 3 == 2 ? sent.get(i - 1).leftNs() : random.nextLong(1L << random.nextInt(1, 48));
                long spentNs = random.nextBoolean() ? 0 : random.nextLong(1L << random.nextInt(1, 48));
                sent.add(new Times(leftNs, leftNs + spentNs));
                assertEquals(SendResult.QUEUED, connection.send(buffer, 0, length, i + 1, leftNs, spentNs));
            }

            List<Times> received = receive(link);

            for (int i = 0; i < COUNT; i++) {
                assertRoundedUp(sent.get(i).leftNs(), received.get(i).leftNs(), i);
                long wholeNs =
                        Math.min(sent.get(i).wholeNs(), 2 * received.get(i).leftNs());
                assertRoundedUp(wholeNs, received.get(i).wholeNs(), i);
            }
        }
    }

    private static void assertRoundedUp(long sentNs, long receivedNs, int index) {
        long excessNs = receivedNs - sentNs;
        long excessNsMax = sentNs / 25 + TimeUnit.MILLISECONDS.toNanos(2);
        assertTrue(receivedNs > 0 && excessNs >= 0 && excessNs <= excessNsMax, "request " + index);
    }

    private static List<Times> receive(ClientLink link) {
        List<Times> received = new ArrayList<>();
        ClientHandler node = new ClientHandler() {
            @Override
            public void onConnected(long connectionId) {}

            @Override
            public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
                received.add(new Times(link.timeoutNs(), link.timeoutNs() + link.spentNs()));
            }

            @Override
            public void onDisconnected(long connectionId) {
                throw new AssertionError("the connection has ended");
            }
        };
        while (received.size() < COUNT) {
            link.poll(node, COUNT);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return received;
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
