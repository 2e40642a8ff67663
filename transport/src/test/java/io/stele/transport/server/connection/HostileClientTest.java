package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.util.ResourceLeakDetector;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.Requests;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.port.PortProtocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Malformed, stalled and foreign-protocol input on the client port. */
@Timeout(120)
@Tag("slow")
class HostileClientTest {
    private static final int REQUEST_BYTES_MAX = 64 * 1024;

    private static final AtomicInteger LEAKS = new AtomicInteger();

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final Echo echo = new Echo();
    private final List<GoodbyeReason> goodbyes = new CopyOnWriteArrayList<>();
    private final ClientLinkContext context = new ClientLinkContext()
            .goodbyes((reason, remote, text) -> goodbyes.add(reason))
            .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .requestBytesMax(REQUEST_BYTES_MAX)
            .handshakeTimeoutNs(TimeUnit.MINUTES.toNanos(10))
            .frameTimeoutNs(TimeUnit.MINUTES.toNanos(10))
            .loopCount(1);
    private NettyClientLink link;
    private Thread node;
    private volatile boolean isDone;

    /** Answers every request with a pair of the same correlation id. */
    private final class Echo implements ClientHandler {
        private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        volatile int connectedCount;
        volatile int disconnectedCount;

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
        public void onConnected(long connectionId) {
            connectedCount++;
        }

        @Override
        public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
            long correlationId = ReplySplitter.correlationId(frame, offset);
            link.send(connectionId, reply, 0, Requests.txnReply(reply, 0, correlationId, 0));
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
        public void onDisconnected(long connectionId) {
            disconnectedCount++;
        }
    }

    @BeforeEach
    void start() {
        assertEquals(ResourceLeakDetector.Level.PARANOID, ResourceLeakDetector.getLevel());
        ByteBufUtil.setLeakListener((type, records) -> LEAKS.incrementAndGet());
    }

    private void open() {
        link = new NettyClientLink(context);
        node = new Thread(() -> {
            while (!isDone) {
                if (link.poll(echo, 100) == 0) {
                    LockSupport.parkNanos(1000);
                }
                link.flush();
            }
            link.close();
        });
        node.start();
    }

    @AfterEach
    void close() throws InterruptedException {
        isDone = true;
        node.join();
    }

    /** Netty's leak detector checks on allocation, and only logs unless it has a listener. */
    @AfterAll
    static void shouldHaveLeakedNothing() {
        System.gc();
        for (int i = 0; i < 1000; i++) {
            ByteBufAllocator.DEFAULT.directBuffer(16).release();
        }
        ByteBufUtil.setLeakListener(null);
        assertEquals(0, LEAKS.get());
    }

    private SocketPeer peer() {
        return new SocketPeer(link.ports()[0]);
    }

    private SocketPeer greetedPeer() {
        SocketPeer peer = peer();
        peer.handshake();
        return peer;
    }

    private static void assertGoodbye(GoodbyeReason reason, SocketPeer peer) {
        assertNull(peer.receive());
        assertEquals(reason, peer.reason());
    }

    private static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertFalse(Thread.interrupted(), "the condition did not hold in time");
            Thread.onSpinWait();
        }
    }

    private void shouldStillServe() {
        SocketPeer peer = greetedPeer();
        int end = Requests.put(buffer, 0, 4711, "key", new byte[100]);
        peer.send(buffer, 0, end);
        assertEquals(4711, ClientLinkContract.received(peer));
        peer.cut();
    }

    private static byte[] withLength(int length) {
        byte[] bytes = new byte[64];
        new UnsafeBuffer(bytes).putInt(0, length, java.nio.ByteOrder.LITTLE_ENDIAN);
        return bytes;
    }

    @Test
    void shouldRefuseEveryWrongLengthWithAReason() {
        open();
        int frameLengthMax = context.frameLengthMax();
        int[] lengths = {
            -1, Integer.MIN_VALUE, Integer.MAX_VALUE, 0, 1, 7, frameLengthMax + 1, 1 << 30, -(1 << 20), 0x50545448
        };
        for (int length : lengths) {
            SocketPeer peer = greetedPeer();
            peer.write(withLength(length));
            assertNull(peer.receive());
            assertEquals(GoodbyeReason.BAD_LENGTH, peer.reason(), "length " + length);
            SocketPeer early = peer();
            early.write(Arrays.copyOf(SocketPeer.hello(1), 8));
            early.write(withLength(length > 0 ? Math.max(length, 16 * 1024 + 1) : length));
            assertNull(early.receive());
            assertEquals(GoodbyeReason.BAD_LENGTH, early.reason(), "length " + length + " before the handshake");
        }
        shouldStillServe();
    }

    @Test
    void shouldAcceptTheLongestFrameAndRefuseOneByteMore() {
        open();
        int overhead = Requests.put(buffer, 0, 1, "k", new byte[0]);
        int longest = context.frameLengthMax() - overhead;
        for (int extra = -1; extra <= 1; extra++) {
            SocketPeer peer = greetedPeer();
            int end = Requests.put(buffer, 0, 9, "k", new byte[longest + extra]);
            peer.send(buffer, 0, end);
            byte[] reply = peer.receive();
            assertEquals(extra > 0, reply == null, "longest + " + extra);
            peer.cut();
        }
    }

    @Test
    void shouldSendAGoodbyeForAnUnknownProtocol() {
        open();
        String[] others = {
            "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            "\u0016\u0003\u0001\u0002",
            "STELLA"
        };
        for (String other : others) {
            SocketPeer peer = peer();
            peer.write(other.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
            assertNull(peer.receive());
            assertEquals(GoodbyeReason.BAD_PREFACE, peer.reason(), other);
        }
        SocketPeer future = peer();
        future.write(new byte[] {'S', 'T', 'E', 'L', 'E', 0, 2, '\n'});
        assertGoodbye(GoodbyeReason.UNSUPPORTED_VERSION, future);
        SocketPeer old = peer();
        old.write(SocketPeer.hello(1 << 20, 5));
        assertGoodbye(GoodbyeReason.UNSUPPORTED_VERSION, old);
        SocketPeer impatient = peer();
        impatient.write(Arrays.copyOf(SocketPeer.hello(1), 8));
        impatient.send(buffer, 0, Requests.put(buffer, 0, 1, "key", new byte[1]));
        assertGoodbye(GoodbyeReason.UNKNOWN_MESSAGE, impatient);
    }

    @Test
    void shouldReadWhatArrivesByteByByte() {
        open();
        SocketPeer peer = peer();
        for (byte b : SocketPeer.hello(1 << 20)) {
            peer.write(new byte[] {b});
        }
        peer.receive();
        for (int round = 0; round < 20; round++) {
            int end = Requests.put(buffer, 0, round, "key", new byte[round * 3]);
            for (byte b : SocketPeer.framed(buffer, 0, end)) {
                peer.write(new byte[] {b});
            }
            assertEquals(round, ClientLinkContract.received(peer));
        }
        peer.cut();
    }

    @Test
    void shouldReadFramesCutAnywhere() {
        open();
        Random random = new Random(5);
        SocketPeer peer = greetedPeer();
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        List<Long> sent = new ArrayList<>();
        for (long i = 0; i < 400; i++) {
            int end =
                    Requests.put(buffer, 0, i, "key", new byte[random.nextInt(10) == 0 ? 50_000 : random.nextInt(300)]);
            frames.writeBytes(SocketPeer.framed(buffer, 0, end));
            sent.add(i);
        }
        byte[] stream = frames.toByteArray();
        int position = 0;
        while (position < stream.length) {
            int length = Math.min(stream.length - position, 1 + random.nextInt(random.nextBoolean() ? 100 : 90_000));
            peer.write(Arrays.copyOfRange(stream, position, position + length));
            position += length;
        }
        for (long expected : sent) {
            assertEquals(expected, ClientLinkContract.received(peer));
        }
        peer.cut();
    }

    @Test
    void shouldSurviveRandomBytes() {
        open();
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            SocketPeer peer = peer();
            if (random.nextInt(4) > 0) {
                peer.handshake();
            }
            for (int i = random.nextInt(4); i >= 0; i--) {
                byte[] bytes = new byte[1 + random.nextInt(3000)];
                random.nextBytes(bytes);
                if (random.nextInt(3) > 0) {
                    // A plausible frame, damaged.
                    int end = Requests.txn(buffer, 0, 1, 1, 1);
                    end = Requests.compare(buffer, end, "c");
                    end = Requests.put(buffer, end, 0, "a", new byte[random.nextInt(100)]);
                    end = Requests.put(buffer, end, 0, "b", new byte[random.nextInt(100)]);
                    bytes = SocketPeer.framed(buffer, 0, end);
                    bytes[4 + random.nextInt(bytes.length - 4)] = (byte) random.nextInt();
                }
                peer.write(bytes);
            }
            peer.cut();
        }
        until(() -> link.listenPorts().connectionCount() == 0);
        until(() -> echo.disconnectedCount == echo.connectedCount);
        shouldStillServe();
    }

    @Test
    void shouldDisconnectSilentClients() {
        context.handshakeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50));
        open();
        List<SocketPeer> silent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            SocketPeer peer = peer();
            if (i % 2 == 1) {
                peer.write(Arrays.copyOf(SocketPeer.hello(1), 1 + i));
            }
            silent.add(peer);
        }
        for (SocketPeer peer : silent) {
            assertGoodbye(GoodbyeReason.HANDSHAKE_TIMEOUT, peer);
        }
    }

    @Test
    void shouldSendNoGoodbyeToASilentClientThatMaySpeakAnotherProtocol() throws IOException {
        context.handshakeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50)).protocol(new PortProtocol() {
            @Override
            public Match sniff(DirectBuffer bytes, int length) {
                return Match.MORE;
            }

            @Override
            public void adopt(Channel channel, ByteBuf received) {
                throw new AssertionError("no client has sent enough");
            }
        });
        open();
        for (String sent : List.of("", "PRI")) {
            assertEquals("", replyTo(sent));
        }
    }

    @Test
    void shouldDisconnectClientsThatLeaveAFrameIncomplete() {
        context.frameTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50));
        open();
        SocketPeer idle = greetedPeer();
        SocketPeer half = greetedPeer();
        byte[] frame = SocketPeer.framed(buffer, 0, Requests.put(buffer, 0, 1, "key", new byte[100]));
        half.write(Arrays.copyOf(frame, frame.length - 1));
        assertGoodbye(GoodbyeReason.FRAME_TIMEOUT, half);
        // An idle connection between frames is not an error.
        idle.write(frame);
        assertEquals(1, ClientLinkContract.received(idle));
        idle.cut();
    }

    @Test
    void shouldReleaseClientsThatDisconnectMidFrame() {
        open();
        for (int i = 0; i < 100; i++) {
            SocketPeer peer = peer();
            byte[] hello = SocketPeer.hello(1 << 20);
            peer.write(Arrays.copyOf(hello, i % (hello.length + 1)));
            if (i % 2 == 0) {
                peer.endOutput();
                assertTrue(peer.receive() == null || i % (hello.length + 1) == hello.length);
            }
            peer.cut();
        }
        until(() -> link.listenPorts().connectionCount() == 0);
        until(() -> echo.disconnectedCount == echo.connectedCount);
        shouldStillServe();
    }

    @Test
    void shouldLimitConnections() {
        context.connectionsMax(3);
        open();
        List<SocketPeer> peers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            SocketPeer peer = greetedPeer();
            peers.add(peer);
        }
        SocketPeer fourth = peer();
        assertGoodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, fourth);
        peers.get(0).cut();
        until(() -> link.listenPorts().connectionCount() <= 2);
        shouldStillServe();
        peers.forEach(SocketPeer::cut);
    }

    private void openForOneConnectionAndTwoProtocols() {
        context.connectionsMax(1).protocol(new PortProtocol() {
            @Override
            public Match sniff(DirectBuffer bytes, int length) {
                return length < "GET".length() ? Match.MORE : Match.YES;
            }

            @Override
            public void adopt(Channel channel, ByteBuf received) {
                throw new AssertionError("the connection is beyond the limit");
            }
        });
        open();
    }

    @Test
    void shouldRefuseASilentConnectionWithoutAReply() throws IOException {
        openForOneConnectionAndTwoProtocols();
        SocketPeer admitted = greetedPeer();

        assertEquals("", replyTo(""));
        assertEquals(List.of(GoodbyeReason.TOO_MANY_CONNECTIONS), goodbyes);
        admitted.cut();
    }

    @Test
    void shouldRefuseAConnectionInTheProtocolThatItsClientSpeaks() throws IOException {
        context.refusalWaitNs = TimeUnit.MINUTES.toNanos(10);
        openForOneConnectionAndTwoProtocols();
        SocketPeer admitted = greetedPeer();
        String text = "the limit of 1 connections is reached";

        assertEquals("", replyTo("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        String unavailable = "HTTP/1.0 503 Service Unavailable\r\n\r\n" + text + "\n";
        assertEquals(unavailable, replyTo("GET /health HTTP/1.1\r\n\r\n"));
        assertEquals(unavailable, replyTo("OPTIONS /v3/kv/put HTTP/1.1\r\n\r\n"));
        SocketPeer refused = peer();
        refused.write(SocketPeer.hello(1));
        assertGoodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refused);
        assertEquals(text, refused.reasonText());
        assertEquals(4, Collections.frequency(goodbyes, GoodbyeReason.TOO_MANY_CONNECTIONS));
        admitted.cut();
    }

    private String replyTo(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), link.ports()[0])) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void shouldLimitConnectionsOfOneAddress() {
        List<String> told = Collections.synchronizedList(new ArrayList<>());
        context.connectionsMax(10).connectionsPerAddressMax(2).goodbyes((reason, remote, text) -> told.add(text));
        open();
        SocketPeer first = greetedPeer();
        SocketPeer silent = peer();
        until(() -> link.listenPorts().connectionCount() == 2);
        SocketPeer third = peer();
        assertGoodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, third);
        assertEquals("the limit of 2 connections for one address is reached", third.reasonText());
        assertEquals(List.of(third.reasonText()), told);
        third.cut();
        silent.cut();
        until(() -> link.listenPorts().connectionCount() == 1);
        shouldStillServe();
        first.cut();
    }

    @Test
    void shouldReceiveLongFramesInTurnsWhenTheirMemoryIsShort() {
        context.requestBytesMax(400_000).partial = new MemoryAccount(512 * 1024, 2560 * 1024, () -> false);
        open();
        byte[] frame = SocketPeer.framed(buffer, 0, Requests.put(buffer, 0, 1, "key", new byte[300_000]));
        List<SocketPeer> peers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            SocketPeer peer = greetedPeer();
            peer.write(Arrays.copyOf(frame, frame.length - 1));
            peers.add(peer);
        }
        shouldStillServe();
        peers.forEach(peer -> peer.write(new byte[] {frame[frame.length - 1]}));
        peers.forEach(peer -> assertNotNull(peer.receive()));
        assertEquals(0, Collections.frequency(goodbyes, GoodbyeReason.OVERLOADED));
        peers.forEach(SocketPeer::cut);
        until(() -> link.listenPorts().connectionCount() == 0 && context.partial.bytes() == 0);
    }

    @Test
    void shouldBoundTheMemoryOfUnfinishedFrames() {
        context.partial = new MemoryAccount(64 * 1024);
        open();
        byte[] frame = SocketPeer.framed(buffer, 0, Requests.put(buffer, 0, 1, "key", new byte[15_000]));
        List<SocketPeer> peers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            SocketPeer peer = greetedPeer();
            peer.write(Arrays.copyOf(frame, frame.length - 1));
            peers.add(peer);
        }
        until(() -> Collections.frequency(goodbyes, GoodbyeReason.OVERLOADED) > 0);
        // Every client that was not refused is eventually served.
        int served = 0;
        int refused = 0;
        for (SocketPeer peer : peers) {
            peer.write(new byte[] {frame[frame.length - 1]});
            if (peer.receive() != null) {
                served++;
            } else {
                refused++;
            }
            peer.cut();
        }
        assertTrue(served >= 1 && refused >= 1, served + " served, " + refused + " refused");
        until(() -> link.listenPorts().connectionCount() == 0);
        shouldStillServe();
    }

    @Test
    void shouldShareThePortWithOtherProtocols() {
        List<String> adopted = new CopyOnWriteArrayList<>();
        context.protocol(new PortProtocol() {
            @Override
            public Match sniff(DirectBuffer bytes, int length) {
                String expected = "GET ";
                for (int i = 0; i < Math.min(length, expected.length()); i++) {
                    if (bytes.getByte(i) != expected.charAt(i)) {
                        return Match.NO;
                    }
                }
                return length >= expected.length() ? Match.YES : Match.MORE;
            }

            @Override
            public void adopt(Channel channel, ByteBuf received) {
                adopted.add(received.toString(StandardCharsets.US_ASCII));
                received.release();
                var unused = channel.close();
            }
        });
        open();
        SocketPeer web = peer();
        for (byte b : "GET ".getBytes(java.nio.charset.StandardCharsets.US_ASCII)) {
            web.write(new byte[] {b});
        }
        assertNull(web.receive());
        assertNull(web.reason());
        until(() -> link.listenPorts().connectionCount() == 0);
        assertEquals(List.of("GET "), adopted);
        shouldStillServe();
    }
}
