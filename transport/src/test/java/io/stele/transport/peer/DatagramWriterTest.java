package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a socket that segments as the kernel does. */
class DatagramWriterTest {
    private static final int MTU = 1184;

    private final Random random = new Random(1);
    private final byte[] term = new byte[2_000_000];
    private final ByteBuffer termView = ByteBuffer.wrap(term);
    private final FakeSocket socket = new FakeSocket();
    private final DatagramCounts counts = new DatagramCounts();
    private long nowNs;
    private final DatagramWriter writer = new DatagramWriter(socket, MTU, counts, () -> nowNs);
    private int position;

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 3", "true, 3"})
    @Tag("slow")
    void shouldSendTheSameDatagramsInOrderThroughFullBuffersAndRefusals(boolean isEncrypted, int troubleIn10) {
        KeyOffer own = KeyOffer.generate(new PeerIdentity(7, 1, 11), 2);
        KeyOffer peer = KeyOffer.generate(new PeerIdentity(7, 2, 22), 1);
        DatagramKeys keys = isEncrypted ? new DatagramKeys(own, peer) : null;
        DatagramKeys peerKeys = new DatagramKeys(peer, own);
        random.nextBytes(term);
        socket.fullIn10 = troubleIn10;
        List<ByteBuffer> expected = new ArrayList<>();
        while (position + MTU < term.length) {
            int length = random.nextInt(40) == 0 ? 32 * (1 + random.nextInt(30)) : MTU;
            socket.refusesSegments = random.nextInt(10) < troubleIn10;
            nowNs += DatagramWriter.RETRY_NS / 10;
            if (writer.send(termView, position, length, keys)) {
                expected.add(ByteBuffer.wrap(term, position, length));
                position += length;
            }
            if (random.nextInt(100) == 0) {
                writer.flush();
            }
        }
        socket.fullIn10 = 0;
        writer.flush();

        assertEquals(expected.size(), socket.wire.size());
        assertEquals(expected.size(), counts.sent());
        int margin = isEncrypted ? AuthenticatedDatagramDescriptor.OVERHEAD : 0;
        for (int i = 0; i < expected.size(); i++) {
            byte[] datagram = socket.wire.get(i);
            int length = datagram.length - margin;
            byte[] payload = datagram.clone();
            assertTrue(!isEncrypted || peerKeys.decrypt(new UnsafeBuffer(datagram), 0, length, payload));
            assertEquals(expected.get(i), ByteBuffer.wrap(payload, 0, length));
        }
        assertTrue(troubleIn10 > 0 || counts.sendCalls() * 10 < counts.sent());
    }

    @Test
    void shouldFallBackWhereTheRouteRefusesAndTryAgainLater() {
        socket.refusesSegments = true;
        sendMessage();
        assertEquals(9, socket.wire.size());
        assertEquals(1, socket.refusals);

        socket.refusesSegments = false;
        assertEquals(9, sendMessage());
        nowNs += DatagramWriter.RETRY_NS;
        assertEquals(1, sendMessage());
    }

    @Test
    void shouldSendSinglyWhereTheKernelHasNoSegmentation() {
        socket.hasOption = false;
        assertEquals(9, sendMessage());
        assertEquals(9, socket.wire.size());
    }

    @Test
    void shouldKeepSegmentingAfterAFailureOfAnotherKind() {
        socket.isDown = true;
        assertFalse(writer.send(termView, 0, 64, null));
        socket.isDown = false;
        assertEquals(1, sendMessage());
        assertEquals(1, socket.failures);
        assertEquals(0, socket.refusals);
    }

    /** Returns the system calls that nine datagrams took. */
    private long sendMessage() {
        long before = counts.sendCalls();
        for (int i = 0; i < 9; i++) {
            int length = i < 8 ? MTU : 96;
            assertTrue(writer.send(termView, position, length, null));
            position += length;
        }
        return counts.sendCalls() - before;
    }

    private final class FakeSocket implements DatagramWriter.Socket {
        private final List<byte[]> wire = new ArrayList<>();
        private int segmentLength;
        private int fullIn10;
        private int failures;
        private int refusals;
        private boolean hasOption = true;
        private boolean refusesSegments;
        private boolean isDown;

        @Override
        public boolean write(ByteBuffer bytes) throws IOException {
            assertTrue(bytes.remaining() <= DatagramWriter.BATCH_LENGTH_MAX);
            if (isDown || (refusesSegments && segmentLength > 0)) {
                throw new IOException("refused");
            }
            if (random.nextInt(10) < fullIn10) {
                return false;
            }
            while (bytes.hasRemaining()) {
                int length = segmentLength == 0 ? bytes.remaining() : Math.min(segmentLength, bytes.remaining());
                byte[] datagram = new byte[length];
                bytes.get(datagram);
                wire.add(datagram);
            }
            return true;
        }

        @Override
        public boolean segment(int datagramLength) {
            segmentLength = hasOption ? datagramLength : 0;
            return hasOption;
        }

        @Override
        public void onFailure(IOException failure) {
            failures++;
        }

        @Override
        public void onSegmentationRefused(IOException refusal) {
            refusals++;
        }
    }
}
