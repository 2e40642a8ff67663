package io.stele.transport.peer;

import static io.stele.transport.peer.Ports.freeAddress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raw datagrams to the peer port cost bounded resources, and do not lock out a peer for long. */
final class PeerFloodTest {
    private static final long CLUSTER = 0x5e1ec7;
    private static final int FORGED = 3_000;
    private static final int STREAM_KINDS = 2;

    /** A silent stream ends after a second, and its sparse buffers are deleted a few seconds later. */
    private static final int GENERATIONS = 8;

    private static final long TIME_NS = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    private Path directory;

    private final long startNs = System.nanoTime();
    private final Received received = new Received();

    @Test
    void shouldDropTheSetupsOfUnknownSendersBeforeAllocating() throws IOException {
        Random random = new Random(5);
        PeerAddress address = freeAddress();
        try (AeronPeerLink link = open(new PeerIdentity(CLUSTER, 1, 11), address, "one")) {
            link.addPeer(2, freeAddress());
            flood(link, address, ignored -> random.nextInt());
            assertTrue(link.counters().refused(PeerRefusal.UNKNOWN_STREAM) > FORGED / 2, "they were not looked at");
            assertTrue(imageCount("one") <= 4, "streams were let in: " + imageCount("one"));
        }
    }

    @Test
    @Tag("slow")
    void shouldLimitTheStreamsThatNameAKnownPeer() throws IOException {
        PeerAddress address = freeAddress();
        PeerAddress other = freeAddress();
        PeerIdentity two = new PeerIdentity(CLUSTER, 2, 22);
        PeerSessions forger = new PeerSessions(two);
        try (AeronPeerLink link = open(new PeerIdentity(CLUSTER, 1, 11), address, "one")) {
            link.addPeer(2, other);
            flood(
                    link,
                    address,
                    i -> forger.outgoing(1, i % STREAM_KINDS == 0 ? StreamKind.URGENT : StreamKind.BULK, i));
            long images = imageCount("one");
            assertTrue(images > 0, "nothing was let in: the test forges badly");
            assertTrue(
                    images <= (long) STREAM_KINDS * PeerDriver.SESSIONS_MAX * GENERATIONS,
                    images + " streams were let in");
            try (AeronPeerLink peer = open(two, other, "two")) {
                peer.addPeer(1, address);
                Received atPeer = new Received();
                UnsafeBuffer hello = new UnsafeBuffer("hello".getBytes(StandardCharsets.US_ASCII));
                until("the real peer is heard", link, () -> {
                    peer.poll(atPeer, 100);
                    peer.send(1, StreamKind.URGENT, hello, 0, hello.capacity());
                    peer.flush();
                    return received.events.contains("2: hello");
                });
            }
        }
    }

    @Test
    void shouldBoundTheMemoryOfUnfinishedMessagesAcrossStreams() throws IOException {
        PeerAddress address = freeAddress();
        PeerSessions sessions = new PeerSessions(new PeerIdentity(CLUSTER, 2, 22));
        int bufferBytes = 512 * 1024; // each stream sends over half of this, and less than the longest message
        int streamCount = IncomingStreams.ASSEMBLY_BYTES_MAX / bufferBytes + 1;
        List<String> warnings = new ArrayList<>();
        PeerLinkContext context = new PeerLinkContext()
                .identity(new PeerIdentity(CLUSTER, 1, 11))
                .listen(List.of(address))
                .directory(directory.resolve("one"))
                .inMemory(true)
                .log(warnings::add);
        context.livenessNs = TIME_NS;
        try (AeronPeerLink link = new AeronPeerLink(context);
                DatagramSocket socket = new DatagramSocket()) {
            link.addPeer(2, freeAddress());

            while (link.counters().streamResets() == 0) { // datagrams that come before their stream is set up are lost
                assertTrue(System.nanoTime() - startNs < TIME_NS, "no stream was reset");
                for (int i = 0; i < streamCount; i++) {
                    beginMessage(link, socket, address, sessions.outgoing(1, StreamKind.BULK, i), bufferBytes / 2);
                }
            }

            assertTrue(warnings.stream().anyMatch(line -> line.contains("too many unfinished")), warnings::toString);
            assertEquals(0, received.frames.size());
        }
    }

    /** Sets a stream up, and sends more than {@code length} bytes of a message that never ends. */
    private void beginMessage(AeronPeerLink link, DatagramSocket socket, PeerAddress to, int sessionId, int length)
            throws IOException {
        byte[] datagram = new byte[8192];
        int streamId = PeerDriver.streamId(StreamKind.BULK);
        new SetupFlyweight(new UnsafeBuffer(datagram))
                .sessionId(sessionId)
                .streamId(streamId)
                .termLength(PeerDriver.termLength(StreamKind.BULK))
                .mtuLength(datagram.length)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        send(socket, to, datagram, SetupFlyweight.HEADER_LENGTH);
        for (int at = 0; at <= length + datagram.length; at += datagram.length) {
            link.poll(received, 100);
            new DataHeaderFlyweight(new UnsafeBuffer(datagram))
                    .termOffset(at)
                    .sessionId(sessionId)
                    .streamId(streamId)
                    .termId(0)
                    .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                    .flags(at == 0 ? DataHeaderFlyweight.BEGIN_FLAG : 0)
                    .frameLength(datagram.length);
            send(socket, to, datagram, datagram.length);
        }
    }

    @Test
    void shouldKeepWorkingAfterRandomDatagrams() throws IOException {
        Random random = new Random(6);
        PeerAddress address = freeAddress();
        try (AeronPeerLink link = open(new PeerIdentity(CLUSTER, 1, 11), address, "one");
                DatagramSocket socket = new DatagramSocket()) {
            link.addPeer(2, freeAddress());
            for (int i = 0; i < FORGED; i++) {
                byte[] garbage = new byte[random.nextInt(600)];
                random.nextBytes(garbage);
                if (garbage.length >= HeaderFlyweight.MIN_HEADER_LENGTH && i % 2 == 0) {
                    garbage[4] = HeaderFlyweight.CURRENT_VERSION;
                    garbage[6] = (byte) random.nextInt(16); // an Aeron frame type, so that the driver parses it
                    garbage[7] = 0;
                }
                send(socket, address, garbage, garbage.length);
                link.poll(received, 100);
            }
            assertTrue(imageCount("one") <= 4);
            assertEquals(0, received.frames.size());
        }
    }

    private void flood(AeronPeerLink link, PeerAddress address, IntUnaryOperator sessionIds) throws IOException {
        SetupFlyweight setup = new SetupFlyweight(new UnsafeBuffer(new byte[SetupFlyweight.HEADER_LENGTH]));
        byte[] datagram = new byte[SetupFlyweight.HEADER_LENGTH];
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < FORGED; i++) {
                setup.termOffset(0)
                        .sessionId(sessionIds.applyAsInt(i))
                        .streamId(1 + i % STREAM_KINDS)
                        .initialTermId(i)
                        .activeTermId(i)
                        .termLength(64 * 1024)
                        .mtuLength(1408)
                        .ttl(0);
                setup.version(HeaderFlyweight.CURRENT_VERSION)
                        .flags((short) 0)
                        .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                        .frameLength(SetupFlyweight.HEADER_LENGTH);
                setup.getBytes(0, datagram);
                send(socket, address, datagram, datagram.length);
                link.poll(received, 100);
            }
        }
        for (int i = 0; i < 100; i++) {
            link.poll(received, 100);
        }
    }

    private static void send(DatagramSocket socket, PeerAddress to, byte[] bytes, int length) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), to.port());
        socket.send(new DatagramPacket(bytes, 0, length, address));
    }

    private long imageCount(String name) throws IOException {
        try (Stream<Path> files =
                Files.walk(PeerDriver.buffersIn(directory.resolve(name)).resolve("images"))) {
            return files.filter(Files::isRegularFile).count();
        }
    }

    private AeronPeerLink open(PeerIdentity identity, PeerAddress address, String name) {
        return new AeronPeerLink(new PeerLinkContext()
                .identity(identity)
                .listen(List.of(address))
                .directory(directory.resolve(name)));
    }

    private void until(String what, AeronPeerLink link, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < TIME_NS, () -> "not within the time: " + what);
            link.poll(received, 100);
            link.flush();
            Thread.onSpinWait();
        }
    }
}
