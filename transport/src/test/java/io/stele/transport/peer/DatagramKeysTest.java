package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.SEQUENCE_OFFSET;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DatagramKeysTest {
    private static final int LENGTH = 40;

    private final KeyOffer one = KeyOffer.generate(new PeerIdentity(7, 1, 11), 2);
    private final KeyOffer two = KeyOffer.generate(new PeerIdentity(7, 2, 12), 1);
    private final DatagramKeys sender = new DatagramKeys(one, two);
    private final DatagramKeys receiver = new DatagramKeys(two, one);
    private final byte[] payload = new byte[LENGTH];
    private final byte[] plaintext = new byte[LENGTH];
    private final ByteBuffer datagram = ByteBuffer.allocate(LENGTH + OVERHEAD);

    @Test
    void shouldRejectEveryFlippedBitTruncationReflectionAndReplay() {
        new Random(1).nextBytes(payload);
        sender.encrypt(payload, 0, LENGTH, datagram, 0);
        byte[] genuine = datagram.array();
        for (int bit = 0; bit < genuine.length * Byte.SIZE; bit++) {
            byte[] altered = genuine.clone();
            altered[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertFalse(accepts(receiver, altered));
            assertFalse(accepts(receiver, Arrays.copyOf(genuine, bit / Byte.SIZE)));
        }
        assertFalse(accepts(sender, genuine));
        assertTrue(accepts(receiver, genuine));
        assertArrayEquals(payload, plaintext);
        assertFalse(accepts(receiver, genuine));
        assertEquals(genuine.length, sender.usedBytes());
        assertEquals(genuine.length, receiver.usedBytes());
    }

    @Test
    void shouldRepeatNoNonceAcrossFlows() {
        Set<String> nonces = new HashSet<>();
        Random random = new Random(2);
        for (int i = 0; i < 1000; i++) {
            int fieldsAt = random.nextBoolean() ? 0 : LENGTH;
            if (fieldsAt == 0) {
                sender.encrypt(payload, 0, LENGTH, datagram, 0);
            } else {
                sender.wrap(ByteBuffer.wrap(payload), 0, LENGTH, datagram);
            }
            byte flow = datagram.get(fieldsAt + FLOW_OFFSET);
            assertTrue(nonces.add(flow + "/" + datagram.getLong(fieldsAt + SEQUENCE_OFFSET)));
        }
    }

    private boolean accepts(DatagramKeys keys, byte[] bytes) {
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        int length = EncryptedDatagramDescriptor.payloadLength(buffer, 0, bytes.length);
        return length > 0 && keys.decrypt(buffer, 0, length, plaintext);
    }
}
