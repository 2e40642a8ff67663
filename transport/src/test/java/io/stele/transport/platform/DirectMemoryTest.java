package io.stele.transport.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    @Test
    void shouldShrinkBudgetsOnlyUnderALowLimit() {
        assertEquals(256, DirectMemory.budget(256, 4096L << 20));
        assertEquals(256, DirectMemory.budget(256, 512L << 20));
        assertEquals(128, DirectMemory.budget(256, 409L << 20));
        assertEquals(64, DirectMemory.budget(256, 204L << 20));
        assertEquals(32, DirectMemory.budget(256, 102L << 20));
    }
}
