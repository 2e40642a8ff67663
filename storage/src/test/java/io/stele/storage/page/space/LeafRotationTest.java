package io.stele.storage.page.space;

import static io.stele.storage.page.space.LeafRotation.HEAVY_COUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A file whose first half is in use, with a hole in every tenth block. */
class LeafRotationTest {
    private static final int USED_END = 64 * 1000;

    private final BlockMap map = new BlockMap(2048);
    private final LeafRotation rotation = new LeafRotation(map);

    @BeforeEach
    void fill() {
        map.capacity(2 * USED_END);
        map.claim(0, USED_END);
        for (int block = 0; block < USED_END; block += 10) {
            free(block, 1);
        }
    }

    @Test
    void shouldContinueAfterTheLastEpochAndWrapAtTheUsedEnd() {
        runEpoch(HEAVY_COUNT);
        for (int block = 10 * HEAVY_COUNT; block < USED_END; block += 10) {
            assertEquals(block, rotation.allocate());
        }
        assertEquals(5, rotation.allocate());
    }

    @Test
    void shouldTakeTheLowestBlockUnderLightLoad() {
        runEpoch(HEAVY_COUNT - 1);
        assertEquals(5, rotation.allocate());
    }

    @Test
    void shouldTakeTheLowestBlockWhenTheFileShouldShrink() {
        for (int block = 0; block < USED_END; block += 10) {
            free(block + 6, 4);
        }
        runEpoch(HEAVY_COUNT);
        assertEquals(5, rotation.allocate());
    }

    @Test
    void shouldTakeTheLowestBlockOnATightDisk() {
        map.capacity(USED_END + 64);
        runEpoch(HEAVY_COUNT);
        assertEquals(5, rotation.allocate());
    }

    /** Afterwards block 5 is the lowest free one. */
    private void runEpoch(int count) {
        for (int i = 0; i < count; i++) {
            rotation.allocate();
        }
        rotation.onBegin();
        free(5, 1);
    }

    private void free(int block, int count) {
        map.unlink(block, count);
        map.release(block, count);
    }
}
