package io.stele.server.network;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class PeerSocketsTest {
    private static final long SLEEP_NS = 1_000_000;

    private final PeerSockets sockets = new PeerSockets();

    @Test
    void shouldReadTwoRepliesSinglyAndDrainALongerBacklog() {
        for (int round = 0; round < 2; round++) {
            assertFalse(readsOnceAfter(0));
            assertTrue(readsOnceAfter(SLEEP_NS));
            assertTrue(readsOnceAfter(0));
            assertFalse(readsOnceAfter(0));
        }
    }

    @Test
    void shouldDrainTheSocketsInADutyCycleThatFollowsNoWait() {
        assertTrue(readsOnceAfter(SLEEP_NS));
        assertFalse(sockets.takeHasJustSlept());
    }

    private boolean readsOnceAfter(long waitedNs) {
        sockets.onWaited(waitedNs);
        return sockets.takeHasJustSlept();
    }
}
