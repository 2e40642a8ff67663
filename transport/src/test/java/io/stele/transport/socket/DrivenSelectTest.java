package io.stele.transport.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

class DrivenSelectTest {
    private long nowNs;
    private final DrivenSelect select = new DrivenSelect(() -> nowNs);

    @Test
    void shouldAlwaysAskUnlessSkippingIsAllowed() throws Exception {
        await();
        assertTrue(asks());
    }

    @Test
    void shouldSkipOnlyAFewCyclesAfterAWait() throws Exception {
        select.allowSkipping();
        await();
        for (int cycle = 0; cycle < 20; cycle++) {
            assertEquals(cycle >= DrivenSelect.SKIPS_MAX, asks());
        }
    }

    @Test
    void shouldAskAfterALongCycle() throws Exception {
        select.allowSkipping();
        await();
        assertFalse(asks());
        nowNs += DrivenSelect.SKIP_NS_MAX;
        assertTrue(asks());
    }

    private void await() throws Exception {
        assertEquals(SelectStrategy.SELECT, select.calculateStrategy(() -> 1, false));
        nowNs += 10 * DrivenSelect.SKIP_NS_MAX;
    }

    private boolean asks() throws Exception {
        return select.calculateStrategy(() -> 1, true) == 1;
    }
}
