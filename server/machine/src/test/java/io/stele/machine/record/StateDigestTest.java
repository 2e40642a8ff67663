package io.stele.machine.record;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class StateDigestTest {
    private static final int LENGTH = 100;

    private final long[] hashes = new long[2];
    private final List<MutableDirectBuffer> buffers = List.of(
            new UnsafeBuffer(new byte[2 * LENGTH], 3, LENGTH),
            new UnsafeBuffer(ByteBuffer.allocate(2 * LENGTH).slice(7, LENGTH)),
            new UnsafeBuffer(ByteBuffer.allocateDirect(2 * LENGTH), 5, LENGTH),
            new ExpandableArrayBuffer(LENGTH),
            new ExpandableDirectByteBuffer(LENGTH));

    @Test
    void shouldComputeTheSameHashesInOnePassFromAnyBuffer() {
        byte[] bytes = new byte[LENGTH];
        new Random(1).nextBytes(bytes);
        for (MutableDirectBuffer buffer : buffers) {
            buffer.putBytes(0, bytes);
            for (int offset = 0; offset < LENGTH; offset++) {
                int length = LENGTH - offset;
                long[] expected = {
                    StateDigest.valueHash(buffer, offset, length), StateDigest.hash(9, buffer, offset, length)
                };
                StateDigest.hashBoth(9, buffer, offset, length, hashes);
                assertArrayEquals(expected, hashes);
            }
        }
    }

    @Test
    void shouldNotReadOutsideOfTheBuffer() {
        for (MutableDirectBuffer buffer : buffers) {
            assertThrows(IndexOutOfBoundsException.class, () -> StateDigest.hashBoth(9, buffer, 69, 32, hashes));
            assertThrows(IndexOutOfBoundsException.class, () -> StateDigest.hashBoth(9, buffer, -1, 32, hashes));
        }
    }
}
