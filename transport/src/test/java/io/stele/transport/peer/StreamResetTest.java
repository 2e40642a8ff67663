package io.stele.transport.peer;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.stele.transport.peer.Ports.freeAddress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.stele.protocol.SendResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stray datagrams land in a stream between plaintext peers. */
class StreamResetTest {
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path directory;

    private final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    private final Received received = new Received();
    private final List<String> warnings = new ArrayList<>();
    private AeronPeerLink sender;
    private AeronPeerLink receiver;
    private UdpTap tap;
    private DataHeaderFlyweight last;
    private int nextOffset;

    /** The receiver's own ticks come sooner, so that a stall shows sooner. */
    private long skippedNs;

    @BeforeEach
    void connect() throws IOException {
        int senderPort = freeAddress().port();
        int receiverPort = freeAddress().port();
        int tapPort = freeAddress().port();
        sender = open(1, senderPort);
        receiver = open(2, receiverPort);
        tap = new UdpTap(tapPort, receiverPort);
        sender.addPeer(2, new PeerAddress(HOST, tapPort));
        receiver.addPeer(1, new PeerAddress(HOST, senderPort));
        until(() -> send("first") == SendResult.QUEUED);
        until(() -> received.events.contains("1: first"));
        last = tap.relayed().stream()
                .map(datagram -> new DataHeaderFlyweight(new UnsafeBuffer(datagram)))
                .filter(frame -> frame.headerType() == HDR_TYPE_DATA && frame.frameLength() > 0)
                .findFirst()
                .orElseThrow();
        nextOffset = last.termOffset() + last.capacity();
    }

    @AfterEach
    void closeAll() {
        CloseHelper.closeAll(sender, receiver, tap);
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0xC0, 96, malformed",
        "false, 0x00, 4000, fragments out of order",
        "true, 0xC0, 1000000, a gap is not being repaired"
    })
    @Tag("slow")
    void shouldDeliverAgainAfterAStrayFrame(boolean isPadding, int flags, int length, String cause) throws IOException {
        inject(isPadding ? HDR_TYPE_PAD : HDR_TYPE_DATA, flags, length);
        assertRecovers(cause);
    }

    @Test
    void shouldNotAssembleMoreThanAMessageMayHave() throws IOException {
        for (int i = 0; i < 70; i++) {
            inject(HDR_TYPE_DATA, i == 0 ? 0x80 : 0, 8192);
            cycle();
        }
        assertRecovers("a message is too long");
    }

    private void assertRecovers(String cause) throws IOException {
        until(() -> {
            skippedNs += TimeUnit.MILLISECONDS.toNanos(20);
            return receiver.counters().streamResets() > 0;
        });
        until(() -> {
            send("again");
            return received.events.contains("1: again");
        });
        assertEquals(1, receiver.counters().streamResets());
        assertTrue(
                warnings.stream()
                        .anyMatch(line -> line.startsWith("reset a stream from member 1") && line.contains(cause)),
                warnings::toString);
    }

    private void inject(int type, int flags, int length) throws IOException {
        byte[] datagram = new byte[type == HDR_TYPE_PAD ? DataHeaderFlyweight.HEADER_LENGTH : length];
        new DataHeaderFlyweight(new UnsafeBuffer(datagram))
                .termOffset(nextOffset)
                .sessionId(last.sessionId())
                .streamId(last.streamId())
                .termId(last.termId())
                .headerType(type)
                .flags((short) flags)
                .frameLength(length);
        nextOffset += length;
        tap.inject(datagram);
    }

    private int send(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return sender.send(2, StreamKind.BULK, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private void until(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out: " + warnings);
            cycle();
        }
    }

    private void cycle() throws IOException {
        sender.poll(new Received(), 100);
        tap.relay();
        receiver.poll(received, 100);
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(500));
    }

    private AeronPeerLink open(long memberId, int port) {
        PeerLinkContext context = new PeerLinkContext()
                .identity(new PeerIdentity(7, memberId, 10 + memberId))
                .listen(List.of(new PeerAddress(HOST, port)))
                .directory(directory.resolve("member-" + memberId))
                .inMemory(true)
                .log(warnings::add);
        context.clock = () -> System.nanoTime() + (memberId == 2 ? skippedNs : 0);
        context.livenessNs = TimeUnit.SECONDS.toNanos(10);
        return new AeronPeerLink(context);
    }
}
