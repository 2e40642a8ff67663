package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.Requests;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PingReplyEncoder;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.port.Caller;
import io.stele.transport.tls.TlsContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** A driven link whose node thread is the test's, and a dialer. Waits are bounded only to end a broken test. */
final class TlsFixture implements ClientHandler, AutoCloseable {
    final List<String> log = new CopyOnWriteArrayList<>();
    final List<Caller> callers = new ArrayList<>();
    final List<Integer> lengths = new ArrayList<>();
    final List<Long> connectionIds = new ArrayList<>();
    final NettyClientLink link;
    final Dialer dialer;

    /** One connection, as the client sees it. */
    final class Client implements ServerHandler {
        volatile ServerConnection connection;
        final List<byte[]> frames = new CopyOnWriteArrayList<>();
        volatile String closed;
        volatile boolean isTlsFailure;
        private final AtomicInteger replyCount = new AtomicInteger();

        /** Waits until it is connected or has failed. */
        Client settle() {
            pollUntil(() -> connection != null || closed != null);
            return this;
        }

        /** Makes a round trip and returns the caller that the node saw. */
        Caller put(int valueLength) {
            assertNull(closed);
            int before = replyCount.get();
            ExpandableArrayBuffer request = new ExpandableArrayBuffer();
            connection.send(request, 0, Requests.put(request, 0, 1, "k", new byte[valueLength]), 1);
            pollUntil(() -> replyCount.get() > before);
            return callers.get(callers.size() - 1);
        }

        @Override
        public void onConnected(ServerConnection value, ServerIdentity server) {
            connection = value;
        }

        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            byte[] frame = new byte[length];
            buffer.getBytes(offset, frame);
            frames.add(frame);
            replyCount.incrementAndGet();
        }

        @Override
        public void onTlsFailure(String text) {
            isTlsFailure = true;
        }

        @Override
        public void onClosed(String text) {
            closed = text;
        }

        @Override
        public void onSent(long correlationId) {}

        @Override
        public void onUnsent(long correlationId) {}
    }

    TlsFixture(ClientLinkContext context) {
        link = new NettyClientLink(context.driven(true).goodbyes((reason, remote, text) -> log.add(text)));
        dialer = new Dialer(new DialerContext()
                .useEpoll(context.useEpoll)
                .ringCapacity(64 * 1024)
                .connectTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                .credentials(() -> "first"));
    }

    Client connect(TlsContext tls) {
        return connect(0, tls);
    }

    Client connect(int listener, TlsContext tls) {
        Client client = new Client();
        dialer.open("127.0.0.1", link.ports()[listener], Dialer.Security.of(tls), client);
        return client.settle();
    }

    Socket socket() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), link.ports()[0]);
        socket.setSoTimeout(30_000);
        return socket;
    }

    void awaitLog(String part) {
        pollUntil(() -> log.stream().anyMatch(line -> line.contains(part)));
        log.clear();
    }

    void pollUntil(BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs, () -> "timed out; the server logged " + log);
            link.await(TimeUnit.MILLISECONDS.toNanos(1));
            link.poll(this, 100);
            link.flush();
        }
    }

    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        callers.add(link.caller());
        lengths.add(length);
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        int limit = new PingReplyEncoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                .limit();
        link.send(connectionId, reply, 0, limit);
    }

    @Override
    public void onConnected(long connectionId) {
        connectionIds.add(connectionId);
    }

    @Override
    public void onDisconnected(long connectionId) {}

    @Override
    public void close() {
        dialer.close();
        link.close();
    }
}
