package io.stele.transport.peer;

import static io.stele.transport.peer.Ports.freePort;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.stele.protocol.SendResult;
import io.stele.transport.peer.tcp.KeyExchangeProtocol;
import io.stele.transport.platform.LinuxUdpOffload;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.port.PortSecurity;
import io.stele.transport.server.port.PortUse;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsProvider;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real links that exchange keys over real TLS, with a tap on their UDP ports. */
class EncryptedPeerLinkTest {
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path directory;

    private final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    private final List<Member> members = new ArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AtomicLong skippedNs = new AtomicLong();
    private CertificateAuthority ca;
    private long lastBootId;
    private boolean hasSpareCore;
    private boolean keepsStreams;
    private long livenessNs = TimeUnit.SECONDS.toNanos(10);

    @BeforeEach
    void createAuthority() {
        ca = CertificateAuthority.create(directory, "ca");
    }

    @AfterEach
    void closeAll() {
        CloseHelper.closeAll(List.copyOf(members));
    }

    @Test
    @Tag("slow")
    void shouldHideFramesFromConversionThroughRekeyAndRestart() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, false);
        deliver(one, two, "visible");
        deliver(two, one, "visible");
        assertTrue(one.tap.hasSeen("visible") && two.tap.hasSeen("visible"));

        introduce(one, two, true);
        assertTrue(one.link.isConnected(2), "the conversion interrupts replication");
        awaitEncryptedDatagrams(one, two);
        deliver(one, two, "secret".repeat(100_000));
        deliverBurst(one, two);

        skippedNs.addAndGet(SessionKeys.REKEY_AGE_NS);
        deliver(two, one, "secret during the rekey");
        awaitKeysNewerThan(one, two, SessionKeys.REKEY_AGE_NS);
        deliver(one, two, "secret after the rekey");
        assertEquals(
                0, one.link.counters().rejectedFrames(2) + two.link.counters().rejectedFrames(1));

        two.close();
        Member restarted = new Member(2, two.tls, two.port);
        introduce(one, restarted, true);
        until(() -> {
            restarted.send(1, "secret after the restart");
            return one.received.events.contains("2: secret after the restart");
        });

        Member duplicate = new Member(2, two.tls, freePort());
        duplicate.link.addPeer(1, new PeerAddress(HOST, one.port, true));
        until(() -> {
            duplicate.send(1, "secret of a duplicate");
            return !duplicate.received.reportedDuplicateBy.isEmpty();
        });
        assertEquals(List.of(), restarted.received.reportedDuplicateBy);
        assertFalse(one.tap.hasSeen("secret") || two.tap.hasSeen("secret") || restarted.tap.hasSeen("secret"));
    }

    @Test
    void shouldSendNoNewFrameInPlaintextOnceThereAreKeys() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, false);
        deliver(one, two, "visible");
        deliver(two, one, "visible");
        long stoppedNs = nowNs();
        one.clock = () -> stoppedNs; // its next tick would close the plaintext streams

        introduce(one, two, true);
        until(() -> one.link.keysOf(2).forSending() != null);

        assertEquals(SendResult.NOT_CONNECTED, one.send(2, "secret"));
        one.clock = this::nowNs;
        deliver(one, two, "secret");
        assertFalse(one.tap.hasSeen("secret") || two.tap.hasSeen("secret"));
    }

    @Test
    void shouldRejectAlteredReplayedAndPlaintextDatagramsBeforeAeronSeesThem() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        deliver(one, two, "before");
        deliver(two, one, "before");
        List<byte[]> genuine = List.copyOf(two.tap.relayed());
        Random random = new Random(3);

        for (byte[] datagram : genuine) {
            assertEquals(EncryptedDatagramDescriptor.MARKER, datagram[AuthenticatedDatagramDescriptor.MARKER_OFFSET]);
            int length = datagram.length - AuthenticatedDatagramDescriptor.OVERHEAD;
            byte[] altered = datagram.clone();
            altered[AuthenticatedDatagramDescriptor.SEQUENCE_OFFSET + 6]++; // a number that has not been used
            altered[EncryptedDatagramDescriptor.HEADER_LENGTH + random.nextInt(length)] ^= 1;
            for (byte[] bad : List.of(altered, plaintextHeartbeat(one, two, 0))) {
                long before = two.link.counters().rejectedDatagrams();
                two.tap.inject(bad);
                until(() -> two.link.counters().rejectedDatagrams() > before);
                long repliesBefore = one.link.counters().rejectedDatagrams();
                two.tap.injectReply(bad);
                until(() -> one.link.counters().rejectedDatagrams() > repliesBefore);
            }
        }
        byte[] accepted = genuine.get(genuine.size() - 1);
        long before = two.link.counters().rejectedDatagrams();
        two.tap.inject(accepted);
        until(() -> two.link.counters().rejectedDatagrams() > before);

        deliver(one, two, "after");
        assertEquals(0, two.link.counters().streamResets());
    }

    @Test
    void shouldResetAnEncryptedStreamThatHasTakenPlaintext() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, false);
        deliver(two, one, "visible");
        for (int attempt = 0; attempt < 2; attempt++) { // the second is that of the first encrypted streams
            two.tap.inject(plaintextHeartbeat(one, two, attempt));
        }
        deliver(one, two, "visible");

        introduce(one, two, true);
        awaitEncryptedDatagrams(one, two);
        until(() -> {
            one.send(2, "secret");
            return !two.received.frames.isEmpty();
        });

        assertEquals(1, two.link.counters().streamResets());
    }

    @Test
    void shouldNameTheUpgradeStepToAPeerThatOnlyTagsItsDatagrams() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        byte[] packet = plaintextHeartbeat(one, two, 0);
        byte[] tagged = Arrays.copyOf(packet, packet.length + AuthenticatedDatagramDescriptor.OVERHEAD);
        tagged[packet.length + AuthenticatedDatagramDescriptor.MARKER_OFFSET] = AuthenticatedDatagramDescriptor.MARKER;

        while (!hasWarned("rejected", PeerRefusal.OLD_ENCRYPTION.text())) {
            long before = two.link.counters().refused(PeerRefusal.OLD_ENCRYPTION);
            skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
            two.tap.inject(tagged);
            until(() -> two.link.counters().refused(PeerRefusal.OLD_ENCRYPTION) > before);
        }
    }

    private static byte[] plaintextHeartbeat(Member from, Member to, int attempt) {
        byte[] packet = new byte[DataHeaderFlyweight.HEADER_LENGTH];
        new DataHeaderFlyweight(new UnsafeBuffer(packet))
                .sessionId(new PeerSessions(from.identity).outgoing(to.id, StreamKind.BULK, attempt))
                .streamId(PeerDriver.streamId(StreamKind.BULK))
                .headerType(HeaderFlyweight.HDR_TYPE_DATA);
        return packet;
    }

    @Test
    @Tag("slow")
    void shouldLoseAndShowNoFrameOnALossyLink() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        deliver(two, one, "secret");
        Random random = new Random(4);
        two.tap.lose(() -> random.nextInt(200) == 0);
        deliverBurst(one, two);
        awaitEncryptedDatagrams(one, two);
        skippedNs.addAndGet(SessionKeys.REKEY_AGE_NS);
        deliverBurst(one, two);
        awaitKeysNewerThan(one, two, SessionKeys.REKEY_AGE_NS);
        deliver(one, two, "secret".repeat(100_000));

        Member duplicate = new Member(2, two.tls, freePort());
        duplicate.link.addPeer(1, new PeerAddress(HOST, one.port, true));
        until(() -> {
            duplicate.send(1, "secret of a duplicate");
            return !duplicate.received.reportedDuplicateBy.isEmpty();
        });
        assertEquals(List.of(), two.received.reportedDuplicateBy);
        assertEquals(0, two.link.counters().streamResets());
        assertFalse(one.tap.hasSeen("secret") || two.tap.hasSeen("secret"));
    }

    /** The stream has a gap and is full when it disconnects, with a batch or the end of a long frame still waiting. */
    @ParameterizedTest
    @ValueSource(ints = {3_000, 5_000_000})
    @Tag("slow")
    void shouldDeliverEveryAcceptedFrameAfterAnOutage(int length) throws IOException {
        livenessNs = TimeUnit.SECONDS.toNanos(1);
        keepsStreams = true;
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        awaitEncryptedDatagrams(one, two);
        deliver(one, two, "before");

        List<byte[]> relayed = two.tap.relayed();
        two.tap.lose(() -> relayed.get(relayed.size() - 1).length > 1200);
        until(() -> one.send(2, "x".repeat(3_000)) == SendResult.QUEUED);
        passTicks(2);
        two.tap.lose(() -> false);
        members.forEach(member -> member.tap.cut(true));
        AtomicLong accepted = new AtomicLong(1);
        until(() -> {
            while (one.send(2, "x".repeat(length)) == SendResult.QUEUED) {
                accepted.incrementAndGet();
            }
            return !one.link.isConnected(2) && !two.link.isHeard(1);
        });
        passTicks(IncomingStreams.STALLED_TICKS_MAX + 1);
        members.forEach(member -> member.tap.cut(false));

        until(() -> one.send(2, "after") == SendResult.QUEUED);
        until(() -> two.received.events.contains("1: after"));
        assertEquals(accepted.get() + 1, two.received.frames.size());
        until(() -> two.link.isHeard(1));
    }

    private void passTicks(int count) throws IOException {
        long tickNs = TimeUnit.MILLISECONDS.toNanos(100);
        long endNs = skippedNs.get() + count * tickNs;
        until(() -> skippedNs.addAndGet(tickNs) > endNs);
    }

    @Test
    @Tag("slow")
    void shouldLoseNoFrameAndRepeatNoNonceOnThePeerThread() throws IOException {
        hasSpareCore = true;
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        awaitEncryptedDatagrams(one, two);
        Random random = new Random(5);
        two.tap.lose(() -> random.nextInt(300) == 0);

        load(one, two);
        skippedNs.addAndGet(SessionKeys.REKEY_AGE_NS);
        deliverBurst(one, two);
        one.link.addPeer(3, new PeerAddress(HOST, freePort())); // a command runs the driver on this thread
        load(two, one);
        deliver(one, two, "secret");
        load(one, two);

        List<ByteBuffer> nonces = two.tap.relayed().stream()
                .filter(bytes ->
                        bytes[AuthenticatedDatagramDescriptor.MARKER_OFFSET] == EncryptedDatagramDescriptor.MARKER)
                .map(bytes -> ByteBuffer.wrap(Arrays.copyOf(bytes, EncryptedDatagramDescriptor.HEADER_LENGTH))
                        .putShort(EncryptedDatagramDescriptor.LENGTH_OFFSET, (short) 0))
                .toList();
        assertTrue(nonces.size() > 1000);
        assertEquals(nonces.size(), nonces.stream().distinct().count());
        assertEquals(0, two.link.counters().streamResets());
        assertFalse(one.tap.hasSeen("secret") || two.tap.hasSeen("secret"));
    }

    private void load(Member from, Member to) throws IOException {
        for (int i = 0; i < 3; i++) {
            deliver(from, to, "secret".repeat(50_000));
        }
    }

    private void awaitEncryptedDatagrams(Member one, Member two) throws IOException {
        until(() -> Stream.of(one.link.keysOf(2), two.link.keysOf(1))
                .map(PeerKeys::forSending)
                .allMatch(keys -> keys != null && keys.datagrams().usedBytes() > 0));
    }

    /** A stalled peer looks like one that may have restarted. */
    @Test
    @Tag("slow")
    void shouldSendAStalledPeerNothingUnderTheKeysOfItsPreviousProcess() throws IOException {
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, trusted("two"), freePort());
        introduce(one, two, true);
        deliver(two, one, "before");
        two.close();
        Member restarted = new Member(2, two.tls, two.port);
        introduce(one, restarted, true);
        until(() -> {
            restarted.send(1, "up");
            one.send(2, "welcome");
            return one.received.events.contains("2: up") && restarted.received.events.contains("1: welcome");
        });
        long rejected = restarted.link.counters().rejectedDatagrams();

        members.remove(restarted);
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500);
        until(() -> System.nanoTime() - endNs > 0);
        members.add(restarted);
        until(() -> {
            one.send(2, "after the stall");
            return restarted.received.events.contains("1: after the stall");
        });

        assertEquals(rejected, restarted.link.counters().rejectedDatagrams());
    }

    /** Only one member can dial, and the other's TLS thread gets to each handshake after 6 s. */
    @Test
    @Tag("slow")
    void shouldWaitForAnOverloadedPeerInsteadOfDiallingAgain() throws IOException {
        Member one = new Member(1, trusted("one"), freePort(), freePort());
        int hiddenPort = freePort();
        Member two = new Member(2, trusted("two"), freePort(), hiddenPort);
        try (SlowPort slow = new SlowPort(two.port, hiddenPort, Duration.ofSeconds(6))) {
            introduce(one, two, true);

            deliver(one, two, "late");

            assertEquals(1, slow.handshakeCount());
            assertFalse(hasWarned("exchange with member m2 (2)", "failed"));
        }
    }

    @Test
    @Tag("slow")
    void shouldCutOffAMemberWhenItsCertificateIsRevoked() throws IOException {
        CertificateFiles revoked = ca.issue("two", HOST);
        Member one = new Member(1, tls(ca.settings(ca.issue("one", HOST)).crlFile(ca.revoke())), freePort());
        Member two = new Member(2, tls(ca.settings(revoked)), freePort());
        introduce(one, two, true);
        deliver(two, one, "before");

        ca.revoke(revoked);
        one.tls.reload();

        assertRefused(one, two, "revoked");
    }

    @Test
    void shouldRefuseAMemberOfAnotherAuthority() throws IOException {
        CertificateFiles foreign =
                CertificateAuthority.create(directory, "other").issue("two", HOST);
        Member one = new Member(1, trusted("one"), freePort());
        Member two = new Member(2, tls(ca.settings(foreign)), freePort());
        introduce(one, two, true);

        assertRefused(one, two, "unknown authority");
    }

    /** Both directions of dialling must fail, or the refused member would get keys by being dialled. */
    private void assertRefused(Member one, Member two, String cause) throws IOException {
        until(() -> one.link.keysOf(2).forSending() == null);
        skippedNs.addAndGet(SessionKeys.REKEY_AGE_NS);
        until(() -> {
            skippedNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
            two.send(1, "refused");
            return hasWarned("exchange with member m2 (2)", cause)
                    && hasWarned("exchange with member m1 (1)", "failed");
        });
        assertEquals(SendResult.NOT_CONNECTED, one.send(2, "refused"));
        assertEquals(1, one.link.counters().sendFailures(2));
        assertFalse(one.received.events.contains("2: refused") || one.tap.hasSeen("refused"));
    }

    private boolean hasWarned(String subject, String cause) {
        return warnings.stream().anyMatch(line -> line.contains(subject) && line.contains(cause));
    }

    private void awaitKeysNewerThan(Member one, Member two, long ageNs) throws IOException {
        until(() -> Stream.of(one.link.keysOf(2), two.link.keysOf(1))
                .map(PeerKeys::forSending)
                .allMatch(keys -> keys != null && keys.ageNs(nowNs()) < ageNs));
    }

    private static void introduce(Member one, Member two, boolean isSecure) {
        one.link.addPeer(2, "m2", List.of(new PeerAddress(HOST, two.port, isSecure)));
        two.link.addPeer(1, "m1", List.of(new PeerAddress(HOST, one.port, isSecure)));
    }

    /** Sends once: the frame must not be lost. */
    private void deliver(Member from, Member to, String text) throws IOException {
        until(() -> from.link.isConnected(to.id) && from.send(to.id, text) == SendResult.QUEUED);
        until(() -> !to.received.frames.isEmpty());
        assertEquals(text, new String(to.received.frames.remove(0), StandardCharsets.UTF_8));
    }

    /** Frames that are batched and frames that are not, through back pressure and the end of an Aeron term. */
    private void deliverBurst(Member from, Member to) throws IOException {
        List<String> texts = new Random(1)
                .ints(1500, 0, 100)
                .mapToObj(n -> "secret" + "x".repeat(n * n))
                .toList();
        for (String text : texts) {
            until(() -> from.send(to.id, text) == SendResult.QUEUED);
        }
        until(() -> to.received.frames.size() == texts.size());
        for (String text : texts) {
            assertEquals(text, new String(to.received.frames.remove(0), StandardCharsets.UTF_8));
        }
    }

    private void until(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out: " + warnings);
            for (Member member : members) {
                member.tap.relay();
                member.link.poll(member.received, 100);
                member.link.flush();
            }
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(500));
        }
    }

    private long nowNs() {
        return System.nanoTime() + skippedNs.get();
    }

    private TlsContext trusted(String name) {
        return tls(ca.settings(ca.issue(name, HOST)));
    }

    private TlsContext tls(TlsSettings.Builder settings) {
        return TlsContext.forServer(
                settings.clientCertAuth(true).build(), TlsProvider.NATIVE, (files, cause) -> warnings.add(cause));
    }

    private final class Member implements AutoCloseable {
        private final Received received = new Received();
        private final long id;
        private final PeerIdentity identity;
        private final int port;
        private final TlsContext tls;
        private final AeronPeerLink link;
        private final NettyClientLink listener;
        private final UdpTap tap;
        private volatile NanoClock clock = EncryptedPeerLinkTest.this::nowNs;

        Member(long id, TlsContext tls, int port) throws IOException {
            this(id, tls, port, port);
        }

        Member(long id, TlsContext tls, int port, int tcpPort) throws IOException {
            this.id = id;
            this.tls = tls;
            this.port = port;
            int udpPort = freePort();
            lastBootId++;
            identity = new PeerIdentity(7, id, lastBootId);
            PeerLinkContext context = new PeerLinkContext()
                    .identity(identity)
                    .listen(List.of(new PeerAddress(HOST, udpPort)))
                    .directory(directory.resolve("aeron-" + lastBootId))
                    .inMemory(true)
                    .spareCore(hasSpareCore)
                    .dialer(new PeerDialer(tls))
                    .offload(new LinuxUdpOffload())
                    .log(warnings::add);
            context.clock = () -> clock.nanoTime();
            context.livenessNs = livenessNs;
            if (keepsStreams) {
                context.graceNs = TimeUnit.HOURS.toNanos(1);
                context.timeoutNs = TimeUnit.HOURS.toNanos(1);
            }
            link = new AeronPeerLink(context);
            listener = new NettyClientLink(new ClientLinkContext()
                    .identity(7, id, "m" + id, "test")
                    .address(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), tcpPort),
                            PortUse.MEMBERS,
                            List.of(new KeyExchangeProtocol(link.keyExchange())),
                            new PortSecurity(tls, false)));
            tap = new UdpTap(port, udpPort);
            members.add(this);
        }

        int send(long to, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return link.send(to, StreamKind.BULK, new UnsafeBuffer(bytes), 0, bytes.length);
        }

        @Override
        public void close() {
            members.remove(this);
            CloseHelper.closeAll(link, listener, tap);
        }
    }
}
