package io.stele.storage.page.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class DirtyBlocksTest {
    private static final int REGION_BLOCKS = 128;

    @Test
    void shouldCoverEveryDirtyBlockWithShortRangesInsideRegions() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            DirtyBlocks dirty = new DirtyBlocks(4096, REGION_BLOCKS);
            BitSet expected = new BitSet();
            for (int i = random.nextInt(40); i > 0; i--) {
                int block = random.nextInt(1000);
                int count = 1 + random.nextInt(1 << random.nextInt(8));
                expected.set(block, block + count);
                if (random.nextBoolean()) {
                    dirty.onWritten(block, count);
                } else {
                    dirty.onAdded(block, count);
                }
            }
            int end = random.nextInt(1200);

            assertCovers(expected.get(0, end), dirty.ranges(end));
        }
    }

    private static void assertCovers(BitSet left, int[] ranges) {
        for (int i = 0; i < ranges.length; i += 2) {
            int first = ranges[i];
            int last = first + ranges[i + 1] - 1;
            assertEquals(left.nextSetBit(0), first);
            assertTrue(left.get(last));
            assertEquals(first / REGION_BLOCKS, last / REGION_BLOCKS);
            assertTrue(left.get(first, last + 1).cardinality() <= REGION_BLOCKS / 8);
            left.clear(first, last + 1);
        }
        assertEquals(new BitSet(), left);
    }
}
