package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.SendResult;
import io.stele.transport.platform.FreePorts;
import io.stele.transport.platform.SparseFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Freeing pages never destroys bytes that a stream still needs, and leaves a slow stream a fraction of its ring. */
final class BufferBackingTest {
    private static final String HOST = "127.0.0.1";
    private static final int PAGE_BYTES = 4096;
    private static final int RING_BYTES = 3 * PeerDriver.termLength(StreamKind.BULK);

    private final Received received = new Received();
    private final Queue<byte[]> inFlight = new ArrayDeque<>();
    private final Pages pages = new Pages();
    private final long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    private long skippedNs;
    private long freeBytes = Long.MAX_VALUE;
    private AeronPeerLink sender;
    private AeronPeerLink receiver;
    private UdpTap tap;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Tag("slow")
    void shouldDeliverEveryFrameOverALossyLinkWhilePagesAreFreed(long seed) throws IOException {
        Random random = new Random(seed);
        int[] ports = FreePorts.find(3);
        try (AeronPeerLink one = open(1, ports[0]);
                AeronPeerLink two = open(2, ports[1]);
                UdpTap relay = new UdpTap(ports[2], ports[1])) {
            connect(one, two, relay, ports);
            Random losses = new Random(seed);
            tap.lose(() -> losses.nextInt(300) == 0);

            for (int sentBytes = 0; sentBytes < RING_BYTES + RING_BYTES / 4; ) {
                byte[] frame = new byte[1 + random.nextInt(random.nextInt(4) == 0 ? 700_000 : 20_000)];
                random.nextBytes(frame);
                until(() ->
                        sender.send(2, StreamKind.BULK, new UnsafeBuffer(frame), 0, frame.length) == SendResult.QUEUED);
                inFlight.add(frame);
                sentBytes += frame.length;
                if (random.nextInt(3) == 0) {
                    tick();
                }
            }
            until(inFlight::isEmpty);
            tick();

            assertEquals(0, receiver.counters().streamResets());
            assertEquals(4, pages.countFreedOver(RING_BYTES * 3 / 4), "both ends of both bulk streams");
        }
        assertEquals(pages.freed.size(), pages.openedCount, "each file is opened once");
        assertEquals(pages.openedCount, pages.closedCount);
    }

    /** Touching a page beyond the reserve stops the process if the file system has none left. */
    @ParameterizedTest
    @ValueSource(ints = {1000, 20_000, 100_000, BufferBacking.RESERVE_BYTES})
    @Tag("slow")
    void shouldSendNoMoreThanTheReserveUntilTheBuffersHaveLeftFullSharedMemory(int length) throws IOException {
        int[] ports = FreePorts.find(3);
        try (AeronPeerLink one = open(1, ports[0]);
                AeronPeerLink two = open(2, ports[1]);
                UdpTap relay = new UdpTap(ports[2], ports[1])) {
            connect(one, two, relay, ports);
            tick();
            freeBytes = 0;

            UnsafeBuffer frame = new UnsafeBuffer(new byte[length]);
            for (int i = 0; i < BufferBacking.RESERVE_BYTES / 2 / length; i++) {
                assertEquals(SendResult.QUEUED, sender.send(2, StreamKind.BULK, frame, 0, length));
                inFlight.add(frame.byteArray());
            }
            assertEquals(SendResult.BACK_PRESSURED, sender.send(2, StreamKind.BULK, frame, 0, frame.capacity()));
            tick();

            assertTrue(Files.isDirectory(directory.resolve("disk-1")), "the sender has moved");
            assertTrue(Files.isDirectory(directory.resolve("disk-2")), "the idle receiver has moved");
            assertTrue(pages.openedCount > 0);
            assertEquals(pages.openedCount, pages.closedCount, "an open file would keep its shared memory");
        }
    }

    private void connect(AeronPeerLink one, AeronPeerLink two, UdpTap relay, int[] ports) throws IOException {
        sender = one;
        receiver = two;
        tap = relay;
        sender.addPeer(2, new PeerAddress(HOST, ports[2]));
        receiver.addPeer(1, new PeerAddress(HOST, ports[0]));
        until(() -> sender.isConnected(2) && receiver.isHeard(1));
    }

    private void tick() throws IOException {
        skippedNs += TimeUnit.MILLISECONDS.toNanos(100);
        cycle();
    }

    private void until(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "timed out");
            assertEquals(0, receiver.counters().streamResets());
            cycle();
        }
    }

    private void cycle() throws IOException {
        sender.poll(new Received(), 100);
        tap.relay();
        receiver.poll(received, 100);
        received.frames.forEach(frame -> assertArrayEquals(inFlight.poll(), frame));
        received.frames.clear();
    }

    private AeronPeerLink open(long memberId, int port) {
        PeerLinkContext context = new PeerLinkContext()
                .identity(new PeerIdentity(7, memberId, 10 + memberId))
                .listen(List.of(new PeerAddress(HOST, port)))
                .directory(directory.resolve("member-" + memberId))
                .inMemory(true)
                .sparseFiles(pages);
        long frozenNs = System.nanoTime();
        // Ticks come only from the test, and the driver is run at every poll.
        context.clock = () -> frozenNs + skippedNs;
        context.livenessNs = TimeUnit.MINUTES.toNanos(3);
        context.timeoutNs = TimeUnit.HOURS.toNanos(1);
        context.backingPeriodTicks = 1;
        context.freeBytes = buffers -> freeBytes;
        context.fallbackDirectory = directory.resolve("disk-" + memberId);
        return new AeronPeerLink(context);
    }

    /** Clears what the kernel would free, and remembers the pages that were freed since the last allocation. */
    private static final class Pages implements SparseFiles {
        private final Map<Path, BitSet> freed = new HashMap<>();
        private int openedCount;
        private int closedCount;

        @Override
        public OpenFile open(Path file) {
            openedCount++;
            return new OpenFile() {
                @Override
                public void allocate(long position, long length) {
                    assertTrue(
                            position >= 0 && position + length < file.toFile().length(), file + " at " + position);
                    freed.put(file, new BitSet());
                }

                @Override
                public void discard(long position, long length) {
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        assertEquals(length, channel.write(ByteBuffer.allocate((int) length), position));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    freed.get(file).set((int) position / PAGE_BYTES, (int) (position + length) / PAGE_BYTES);
                }

                @Override
                public void close() {
                    closedCount++;
                }
            };
        }

        long countFreedOver(int bytes) {
            return freed.values().stream()
                    .filter(file -> file.cardinality() * PAGE_BYTES > bytes)
                    .count();
        }
    }
}
