package io.stele.transport.server.connection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.Requests;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.BusyDecoder;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.socket.CallerTimeouts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node holds requests back, so that they wait in the sockets. */
@Timeout(60)
class PausedConnectionTest {
    /** A multiple of the steps in which the client states it. */
    private static final long TIMEOUT_NS = MILLISECONDS.toNanos(4096);

    private final NettyClientLink link = new NettyClientLink(new ClientLinkContext()
            .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .handshakeTimeoutNs(SECONDS.toNanos(60)));
    private final Dialer dialer = new Dialer(new DialerContext().connectTimeoutNs(SECONDS.toNanos(60)));
    private final ExpandableArrayBuffer put = new ExpandableArrayBuffer();
    private final int putLength = Requests.put(put, 0, 0, "key", new byte[1]);
    private long answeredCount;

    private record Received(long connectionId, long timeoutNs, long spentNs) {}

    private final class Client implements ServerHandler {
        private final CompletableFuture<ServerConnection> connected = new CompletableFuture<>();
        private final CompletableFuture<String> closed = new CompletableFuture<>();
        private final AtomicInteger busyCount = new AtomicInteger();
        private long sentCount;

        Client() {
            dialer.open("127.0.0.1", link.ports()[0], null, this);
        }

        Client send(int count) {
            for (int i = 0; i < count; i++) {
                assertEquals(SendResult.QUEUED, connected.join().send(put, 0, putLength, ++sentCount, TIMEOUT_NS, 0));
            }
            return this;
        }

        @Override
        public void onConnected(ServerConnection connection, ServerIdentity identity) {
            connected.complete(connection);
        }

        @Override
        public void onBusy() {
            busyCount.incrementAndGet();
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
            closed.complete(text);
        }
    }

    @AfterEach
    void close() {
        dialer.close();
        link.close();
    }

    @Test
    void shouldTellTheNodeHowLongARequestHasWaitedInTheSocket() throws InterruptedException {
        long beganNs = System.nanoTime();
        Client client = clientWithUnansweredRequest();
        link.holdBack(HeldWriters.ALL);
        answerWritesUntilBusy(client.send(1), 1);
        long sentNs = System.nanoTime();
        client.send(1);
        long uncertainNs = System.nanoTime() - beganNs + TIMEOUT_NS / CallerTimeouts.STEPS;
        Thread.sleep(uncertainNs / 1_000_000 + 110);

        Received last = release(2).get(1);

        assertTrue(last.spentNs() >= MILLISECONDS.toNanos(100), last.toString());
        assertTrue(last.spentNs() <= System.nanoTime() - sentNs, last.toString());
        assertEquals(TIMEOUT_NS, last.spentNs() + last.timeoutNs());
    }

    @Test
    void shouldNotSendBusyToAClientThatCanMoveItsOnlyRequest() {
        Client heavy = clientWithUnansweredRequest();
        link.holdBack(HeldWriters.ALL);
        Client light = new Client().send(1);

        answerWritesUntilBusy(heavy.send(1), 3);

        assertEquals(0, light.busyCount.get());
    }

    /** The client has to leave a member that hangs. */
    @Test
    void shouldNotSendBusyWhileNoWriteIsAnswered() {
        Client client = clientWithUnansweredRequest();
        link.holdBack(HeldWriters.ALL);
        client.send(1);
        // The first Busy shows that the connection is paused. Each report may cause one, and further sweeps none.
        answerWritesUntilBusy(client, 1);
        for (long i = 0; i <= answeredCount; i++) {
            for (NetworkLoop loop : link.loops()) {
                loop.eventLoop().submit(loop::sweepAll).syncUninterruptibly();
            }
        }

        link.close(release(1).get(0).connectionId(), GoodbyeReason.IDLE.value(), "the end");
        link.flush();

        client.closed.join();
        assertTrue(client.busyCount.get() <= answeredCount, client.busyCount + " for " + answeredCount + " reports");
    }

    @Test
    void shouldSendBusyIfTheMemberHasReadBeyondTheFirstRequest() {
        SocketPeer peer = new SocketPeer(link.ports()[0]);
        peer.write(SocketPeer.hello(1 << 20));
        assertNotNull(peer.receive());
        link.holdBack(HeldWriters.ALL);
        byte[] frame = SocketPeer.framed(put, 0, putLength);
        peer.write(ByteBuffer.allocate(2 * frame.length).put(frame).put(frame).array());

        CompletableFuture<byte[]> first = CompletableFuture.supplyAsync(peer::receive);
        answerWritesUntil(first::isDone);

        assertEquals(BusyDecoder.TEMPLATE_ID, RequestFrame.templateId(new UnsafeBuffer(first.join()), 0));
        peer.cut();
    }

    /** Two requests that are sent in a row may arrive apart, and a paused member sees only the first of them. */
    private Client clientWithUnansweredRequest() {
        Client client = new Client().send(1);
        release(1);
        return client;
    }

    private void answerWritesUntilBusy(Client client, int count) {
        answerWritesUntil(() -> client.busyCount.get() >= count);
    }

    private void answerWritesUntil(BooleanSupplier hasBusy) {
        long endNs = System.nanoTime() + SECONDS.toNanos(30);
        while (!hasBusy.getAsBoolean()) {
            assertTrue(System.nanoTime() - endNs < 0, "the client gets no Busy");
            link.reportAnsweredWrites(++answeredCount);
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
    }

    private List<Received> release(int count) {
        List<Received> received = new ArrayList<>();
        ClientHandler node = new ClientHandler() {
            @Override
            public void onConnected(long connectionId) {}

            @Override
            public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
                received.add(new Received(connectionId, link.timeoutNs(), link.spentNs()));
            }

            @Override
            public void onDisconnected(long connectionId) {
                throw new AssertionError("the connection has ended");
            }
        };
        link.holdBack(HeldWriters.NONE);
        while (received.size() < count) {
            link.poll(node, count);
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
        return received;
    }
}
