package io.stele.storage.page.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteBackTest {
    private static final int BLOCK = 4096;

    private final BitSet written = new BitSet();
    private final BitSet sent = new BitSet();
    private final WriteBack writeBack = new WriteBack(BLOCK, 64 << 20, this::onStarted);
    private int callCount;

    @Test
    void shouldSendAdjacentLeavesInFewCalls() {
        for (int leaf = 0; leaf < 64; leaf++) {
            write(leaf * 4 * BLOCK, 4 * BLOCK);
        }
        assertEquals(4, callCount);
        assertEquals(written.cardinality() - BLOCK, sent.cardinality());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldSendScatteredLeavesSoonAndNoPageBetweenThem(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int block = 0; block < 2000; block += 4 + random.nextInt(3)) {
            write(block * BLOCK, 4 * BLOCK);
            assertTrue(written.cardinality() - sent.cardinality() <= 64 * BLOCK);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldNotSendTheBlockWhosePaddingTheNextValueReplaces(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int position = 0; position < 4 << 20; ) {
            int end = position + 64 * (1 + random.nextInt(400));
            write(position, ((end + BLOCK - 1) & -BLOCK) - position);
            position = end;
        }
        assertTrue(written.cardinality() - sent.cardinality() <= 65 * BLOCK);
    }

    private void write(int position, int length) {
        assertTrue(sent.get(position, position + length).isEmpty(), "a block goes to the disk twice");
        written.set(position, position + length);
        writeBack.onWritten(position, length);
    }

    private void onStarted(long position, long length) {
        assertEquals(0, (position | length) % BLOCK);
        assertTrue(written.nextClearBit((int) position) >= position + length, "a page that may change is sent");
        sent.set((int) position, (int) (position + length));
        callCount++;
    }
}
