package io.stele.transport.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final ConnectionLimit limit = new ConnectionLimit(10, 10);

    @Test
    void shouldBoundOpenSocketsIncludingRefusedOnes() {
        for (int i = 0; i < 10 + ConnectionLimit.REFUSALS_MAX; i++) {
            assertTrue(limit.openSocket());
        }
        assertFalse(limit.openSocket());
        limit.closeSocket();
        assertTrue(limit.openSocket());
    }

    @Test
    void shouldBoundLongTokensAndStillTakeOrdinaryOnes() {
        String large = "t".repeat(3 << 20);
        assertTrue(limit.replaceToken("", large));
        assertFalse(limit.replaceToken("", large));
        assertTrue(limit.replaceToken("", "t".repeat(1000)));
        assertTrue(limit.replaceToken(large, ""));
        assertTrue(limit.replaceToken("", large));
    }
}
