package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class LinkLoadTest {
    private final LinkLoad load = new LinkLoad();

    @Test
    void shouldStartNoThreadForLoneRequestsAtAnyRate() {
        assertFalse(tick(10_000, 8000));
    }

    @Test
    void shouldKeepTheThreadUntilTheLinkHasBeenQuiet() {
        assertTrue(tick(16, LinkLoad.BATCH_BYTES_MIN));
        assertTrue(tick(1000, 1000));
        for (int i = 1; i < LinkLoad.QUIET_TICKS_MAX; i++) {
            assertTrue(tick(3, 1000));
        }
        assertFalse(tick(3, 1000));
    }

    private boolean tick(int cycles, int length) {
        for (int i = 0; i < cycles; i++) {
            load.add(length);
            load.onCycle();
        }
        return load.onTick();
    }
}
