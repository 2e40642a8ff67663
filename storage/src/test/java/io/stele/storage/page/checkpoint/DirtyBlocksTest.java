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

            assertCovers(expected.get(0, end), dirty.ranges(end), random);
        }
    }

    /** A checkpoint may become urgent at any step, so each step has its own limit. */
    private static void assertCovers(BitSet left, SyncRanges ranges, SplittableRandom random) {
        double progress = 0;
        for (int runsMax = 1; ranges.next(runsMax); runsMax = 1 << random.nextInt(6)) {
            int first = ranges.first();
            int last = first + ranges.blockCount() - 1;
            BitSet range = left.get(first, last + 1);
            assertTrue(range.stream().filter(block -> !range.get(block + 1)).count() <= runsMax);
            assertTrue(ranges.progress() > progress && ranges.progress() < 1);
            progress = ranges.progress();
            assertEquals(left.nextSetBit(0), first);
            assertTrue(left.get(last));
            assertEquals(first / REGION_BLOCKS, last / REGION_BLOCKS);
            assertTrue(left.get(first, last + 1).cardinality() <= REGION_BLOCKS / 8);
            left.clear(first, last + 1);
        }
        assertEquals(new BitSet(), left);
    }
}
