package io.stele.transport.peer;

import static io.stele.transport.peer.Ports.freeAddress;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.harness.Program;
import io.stele.protocol.SendResult;
import io.stele.transport.platform.LinuxUdpOffload;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AeronPeerLinkTest extends PeerLinkContract {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String LOOPBACK_6 = "::1";
    private static final long TIME_NS = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    private Path directory;

    private final long startNs = System.nanoTime();
    private final List<String> said = new ArrayList<>();
    private int linkCount;

    @Override
    protected Member open(PeerIdentity identity) {
        return open(identity, freeAddress());
    }

    private Member open(PeerIdentity identity, PeerAddress address) {
        return new Member(identity, new AeronPeerLink(context(identity, address)), address);
    }

    /** A long liveness timeout, so that a stall of the machine loses no frames. */
    private PeerLinkContext context(PeerIdentity identity, PeerAddress address) {
        PeerLinkContext context = new PeerLinkContext()
                .identity(identity)
                .listen(List.of(address))
                .directory(directory.resolve("aeron-" + linkCount++))
                .offload(new LinuxUdpOffload())
                .log(said::add);
        context.livenessNs = TimeUnit.SECONDS.toNanos(10);
        return context;
    }

    /** A member that replaces unanswered streams quickly. */
    private Member openImpatient(PeerIdentity identity) {
        PeerAddress address = freeAddress();
        PeerLinkContext context = context(identity, address);
        context.timeoutNs = TimeUnit.MILLISECONDS.toNanos(100);
        return new Member(identity, new AeronPeerLink(context), address);
    }

    @Override
    protected Member reopen(Member member, PeerIdentity identity) {
        member.link.close();
        return open(identity, member.address);
    }

    @Override
    protected boolean isTimeUp(long rounds) {
        Thread.onSpinWait();
        return System.nanoTime() - startNs > TIME_NS;
    }

    private static void poll(Member... members) {
        for (Member member : members) {
            member.link.poll(member.received, 100);
        }
    }

    private void pollUntil(String failure, BooleanSupplier condition, Member... members) {
        for (long round = 0; !condition.getAsBoolean(); round++) {
            assertFalse(isTimeUp(round), failure);
            poll(members);
        }
    }

    private void awaitConnection(Member one, Member two) {
        pollUntil("not connected", () -> one.link.isConnected(2) && two.link.isConnected(1), one, two);
    }

    @Test
    void shouldAllocateNothingBeforeTheFirstPeerAndCleanUpOnClose() throws IOException {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        Path buffers = directory.resolve("aeron-0");
        assertFalse(Files.exists(buffers));
        one.link.addPeer(2, freeAddress());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(buffers)));
        one.link.close();
        assertFalse(Files.exists(buffers));
    }

    /** Writing to an unallocated page would end the process on a full disk. */
    @Test
    void shouldPreallocateItsBuffersOnDisk() throws IOException, InterruptedException {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        one.link.addPeer(2, freeAddress());
        try (one.link;
                Stream<Path> files = Files.walk(directory.resolve("aeron-0"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String blocks = Program.of("stat").output("-c", "%b", file.toString());
                long missing = Files.size(file) - 512 * Long.parseLong(blocks.trim());
                assertTrue(missing <= 0, file + " lacks " + missing + " bytes");
            }
        }
    }

    @Test
    void shouldNameTheAddressThatItCannotListenOn() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            PeerAddress address = new PeerAddress("127.0.0.1", taken.getLocalPort());
            Member one = open(new PeerIdentity(CLUSTER, 1, 11), address);
            String message = assertThrows(
                            IllegalStateException.class, () -> one.link.addPeer(2, new PeerAddress("127.0.0.1", 9)))
                    .getMessage();
            assertTrue(message.startsWith("cannot listen for peers on 127.0.0.1:"), message);
            assertEquals(1, message.lines().count(), message);
            one.link.close();
        }
    }

    @Test
    @Tag("slow")
    void shouldListenOnceItCan() throws IOException {
        Member one;
        Member two = open(new PeerIdentity(CLUSTER, 2, 22));
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            PeerAddress address = new PeerAddress("127.0.0.1", taken.getLocalPort());
            one = open(new PeerIdentity(CLUSTER, 1, 11), address);
            assertThrows(IllegalStateException.class, () -> one.link.addPeer(2, two.address));
            two.link.addPeer(1, address);
        }
        awaitConnection(one, two);
        one.link.close();
        two.link.close();
    }

    @Test
    void shouldDetectAStoppedPeerByPortUnreachable() {
        hearThatAProcessHasEnded(LOOPBACK);
    }

    @Test
    void shouldDetectAStoppedPeerOverIpv6() {
        assumeTrue(hasAddress(LOOPBACK_6), "no IPv6 here");
        hearThatAProcessHasEnded(LOOPBACK_6);
    }

    private static boolean hasAddress(String host) {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(host, 0))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private void hearThatAProcessHasEnded(String host) {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11), freeAddress(host));
        Member two = open(new PeerIdentity(CLUSTER, 2, 22), freeAddress(host));
        try (one.link;
                two.link) {
            introduce(one, two);
            awaitConnection(one, two);
            one.received.gone.clear(); // a report may have arrived earlier
            two.link.close();
            for (long round = 0; !one.received.gone.contains(2L); round++) {
                assertFalse(isTimeUp(round), "nobody says so");
                one.send(2, StreamKind.URGENT, "are you there?");
                one.link.poll(one.received, 100);
                one.link.flush();
            }
        }
    }

    @Test
    void shouldReachOtherPeersWhileOneHasNoRoute() {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        Member two = open(new PeerIdentity(CLUSTER, 2, 22));
        try (one.link;
                two.link) {
            one.link.addPeer(3, new PeerAddress("127.255.255.255", freeAddress().port()));
            introduce(one, two);
            for (long round = 0; two.received.frames.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "nothing arrives");
                one.send(2, StreamKind.URGENT, "hello");
                poll(one, two);
            }
        }
    }

    /**
     * Sending sockets must be watched too, because their status messages reopen the window. An unanswered one is
     * replaced, since a socket keeps its host's old address.
     */
    @Test
    void shouldHaveAllItsSocketsWatchedAsLongAsTheyAreOpen() {
        List<DatagramChannel> watched = new ArrayList<>();
        PeerAddress address = freeAddress();
        PeerLinkContext context = context(new PeerIdentity(CLUSTER, 1, 11), address)
                .sockets((socket, onReadable) -> {
                    watched.add(socket);
                    return () -> assertTrue(socket.isOpen() && watched.remove(socket), "closed before its watch");
                });
        context.timeoutNs = TimeUnit.MILLISECONDS.toNanos(100);
        Received received = new Received();
        try (PeerLink link = new AeronPeerLink(context)) {
            link.addPeer(2, freeAddress());
            assertEquals(2, watched.size(), "one to listen on, one to send with");
            DatagramChannel sending = watched.get(1);
            for (long round = 0; watched.contains(sending); round++) {
                assertFalse(isTimeUp(round), "it stays with a socket that nobody answers");
                link.poll(received, 100);
            }
            assertTrue(watched.size() >= 2, "no other one");
        }
        assertEquals(List.of(), watched);
    }

    /** A peer that lacks descriptors or space when it first sees a stream ignores that stream from then on. */
    @Test
    void shouldReachAPeerThatFirstFailedToAcceptItsStreams() throws IOException {
        Member one = openImpatient(new PeerIdentity(CLUSTER, 1, 11));
        Member two = open(new PeerIdentity(CLUSTER, 2, 22));
        try (one.link;
                two.link) {
            two.link.addPeer(1, one.address);
            Path images = PeerDriver.buffersIn(directory.resolve("aeron-1")).resolve("images");
            Path aside = Files.move(images, directory.resolve("aside"));
            one.link.addPeer(2, two.address);
            pollUntil("no trouble", () -> !said.isEmpty(), one, two);
            assertTrue(said.get(0).contains("images"), said.get(0));
            Files.move(aside, images);
            pollUntil("it is never heard", () -> one.link.isConnected(2), one, two);
        }
    }

    /** The system clears a user's shared memory at logout. */
    @Test
    @Tag("slow")
    void shouldAcceptNewStreamsAfterItsBuffersWereDeleted() throws IOException {
        Path memory = Files.createDirectory(directory.resolve("memory"));
        PeerAddress address = freeAddress();
        PeerIdentity identity = new PeerIdentity(CLUSTER, 1, 11);
        PeerLinkContext context = context(identity, address).directory(memory.resolve("buffers"));
        Member one = new Member(identity, new AeronPeerLink(context), address);
        Member two = openImpatient(new PeerIdentity(CLUSTER, 2, 22));
        try (one.link;
                two.link) {
            one.link.addPeer(3, freeAddress());
            IoUtil.delete(memory.toFile(), false);
            pollUntil(
                    "it goes on without buffers", () -> said.stream().anyMatch(line -> line.endsWith("retrying")), one);
            introduce(one, two);
            Files.createDirectory(memory);
            awaitConnection(one, two);
        }
    }

    /** A member that has just started must not send its leader a request before the reply can reach it. */
    @Test
    void shouldNotReportAPeerAsHeardBeforeItsStreamsConnect() {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        Member two = open(new PeerIdentity(CLUSTER, 2, 22));
        try (one.link;
                two.link) {
            two.link.addPeer(1, freeAddress());
            one.link.addPeer(2, two.address);
            for (long round = 0; two.received.frames.size() < 2; round++) {
                assertFalse(isTimeUp(round), "nothing arrives");
                one.send(2, StreamKind.URGENT, "can you hear me?");
                one.send(2, StreamKind.BULK, "can you hear me?");
                poll(one, two);
                assertFalse(one.link.isHeard(2));
            }
            two.link.addPeer(1, one.address);
            pollUntil("no way back", () -> one.link.isHeard(2), one, two);
        }
    }

    /** The copy is followed while the original is silent. It must not win the challenge from its own address. */
    @Test
    @Tag("slow")
    void shouldFollowAnAnnouncedAddressUntilAProcessAtTheListedOneRespondsAgain() {
        PeerAddress listed = freeAddress();
        PeerAddress own = freeAddress();
        PeerIdentity identity = new PeerIdentity(CLUSTER, 1, 11);
        PeerLinkContext context = context(identity, own);
        context.isTcpPortOpen = address -> address.getPort() != listed.port();
        Member one = new Member(identity, new AeronPeerLink(context), own);
        Member copy = open(new PeerIdentity(CLUSTER, 2, 33));
        Member original = open(new PeerIdentity(CLUSTER, 2, 22), listed);
        Runnable exchange = () -> {
            one.link.onAnnounced(2, List.of(copy.address));
            one.send(2, StreamKind.URGENT, "to the member");
            for (Member member : List.of(original, copy, one)) {
                member.send(1, StreamKind.URGENT, "from the member");
                member.link.poll(member.received, 100);
                member.link.flush();
            }
        };
        try (one.link;
                copy.link;
                original.link) {
            one.link.addPeer(2, listed);
            copy.link.addPeer(1, own);
            for (long round = 0; copy.received.frames.isEmpty() || one.received.frames.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "the announced address is not used");
                exchange.run();
            }

            original.link.addPeer(1, own);
            for (long round = 0; copy.received.reportedDuplicateBy.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "the copy is not told");
                exchange.run();
            }

            assertEquals(List.of(), original.received.reportedDuplicateBy);
        }
    }

    @Test
    void shouldRejectADuplicateMember() {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        Member two = open(new PeerIdentity(CLUSTER, 2, 22));
        Member clone = open(new PeerIdentity(CLUSTER, 2, 33));
        try (one.link;
                two.link;
                clone.link) {
            introduce(one, two);
            for (long round = 0; one.received.frames.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "they do not find each other");
                two.send(1, StreamKind.URGENT, "the member");
                poll(one, two);
            }
            clone.link.addPeer(1, one.address);
            for (long round = 0; clone.received.reportedDuplicateBy.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "nobody says so");
                clone.send(1, StreamKind.URGENT, "the clone");
                poll(one, two, clone);
                one.link.flush();
            }
            assertEquals(List.of(1L), clone.received.reportedDuplicateBy.subList(0, 1));
            assertEquals(List.of(), two.received.reportedDuplicateBy);
            assertFalse(one.received.events.contains("2: the clone"));
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, false", "::1, false", "127.0.0.1, true"})
    @Tag("slow")
    void shouldSendTheDatagramsOfALongFrameInBatches(String host, boolean isDedicated) throws IOException {
        assumeTrue(hasAddress(host), "no such address here");
        try (DatagramChannel socket = DatagramChannel.open()) {
            assumeTrue(new LinuxUdpOffload().coalesce(socket), "no UDP offload here");
        }
        PeerAddress address = freeAddress(host);
        PeerIdentity identity = new PeerIdentity(CLUSTER, 1, 11);
        Member one = new Member(
                identity, new AeronPeerLink(context(identity, address).dedicated(isDedicated)), address);
        Member two = open(new PeerIdentity(CLUSTER, 2, 22), freeAddress(host));
        try (one.link;
                two.link) {
            introduce(one, two);
            byte[] frame = new byte[9_000_000];
            new Random(1).nextBytes(frame);
            boolean isSent = false;
            for (long round = 0; two.received.frames.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "nothing arrives");
                isSent = isSent
                        || one.link.send(2, StreamKind.BULK, new UnsafeBuffer(frame), 0, frame.length)
                                == SendResult.QUEUED;
                poll(one, two);
            }
            assertArrayEquals(frame, two.received.frames.get(0));
            DatagramCounts sent = one.link.counters().datagrams(2);
            DatagramCounts received = two.link.counters().datagrams(1);
            assertTrue(sent.sent() - sent.sendCalls() > 6000, sent.sent() + " in " + sent.sendCalls());
            assertTrue(received.received() - received.receiveCalls() > 6000, "read one by one");
        }
    }

    @Test
    void shouldListenOnEveryUrl() {
        PeerAddress second = freeAddress();
        reach(List.of(freeAddress(), second), second);
    }

    @Test
    void shouldReplyFromTheAdvertisedAddressWhenListeningOnAWildcard() {
        assumeTrue(hasAddress("127.0.0.2"), "no second loopback address here");
        int port = freeAddress("0.0.0.0").port();
        reach(List.of(new PeerAddress("0.0.0.0", port)), new PeerAddress("127.0.0.2", port));
    }

    private void reach(List<PeerAddress> listen, PeerAddress advertised) {
        Member one = open(new PeerIdentity(CLUSTER, 1, 11));
        Received received = new Received();
        try (one.link;
                PeerLink two = new AeronPeerLink(
                        context(new PeerIdentity(CLUSTER, 2, 22), advertised).listen(listen))) {
            two.ownAddresses(List.of(advertised));
            two.addPeer(1, one.address);
            one.link.addPeer(2, advertised);
            for (long round = 0; received.frames.isEmpty(); round++) {
                assertFalse(isTimeUp(round), "nothing arrives");
                one.send(2, StreamKind.URGENT, "hello");
                one.link.poll(one.received, 100);
                two.poll(received, 100);
            }
        }
    }

    @Test
    void shouldFitDatagramsIntoTheSmallestIpv6Packet() {
        assertEquals(1216, PeerDriver.datagramLength(PeerLinkContext.PATH_MTU_DEFAULT));
    }

    @Test
    void shouldOnlyLetItsPeersStreamsIn() {
        PeerSessions one = new PeerSessions(new PeerIdentity(CLUSTER, 1, 11));
        PeerSessions two = new PeerSessions(new PeerIdentity(CLUSTER, 2, 22));
        int session = two.outgoing(1, StreamKind.BULK, 0);
        assertTrue(one.isFrom(2, StreamKind.BULK, session));
        assertFalse(one.isFrom(3, StreamKind.BULK, session));
        assertTrue(one.isFrom(2, StreamKind.URGENT, two.outgoing(1, StreamKind.URGENT, 7)));
        assertFalse(one.isFrom(2, StreamKind.BULK, two.outgoing(3, StreamKind.BULK, 0)), "meant for another");
        int let = 0;
        for (int i = 0; i < 100_000; i++) {
            let += one.isFrom(2, StreamKind.BULK, i * 0x9E3779B9) ? 1 : 0;
        }
        assertTrue(let < 10, "guessed " + let);
    }
}
