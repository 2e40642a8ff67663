package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class HeaderBudgetTest {
    private final HeaderBudget budget = new HeaderBudget(100_000);
    private final EmbeddedChannel first = new EmbeddedChannel();
    private final EmbeddedChannel second = new EmbeddedChannel();

    @Test
    void shouldCloseTheLargestHolderAndNotTheLastCaller() {
        budget.of(first).hold(70_000);
        assertTrue(first.isOpen());
        budget.of(second).hold(35_000);
        assertFalse(first.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void shouldFreeWhatEndedCallsAndClosedConnectionsHeld() {
        HeaderBudget.Holder orphan = budget.of(first);
        orphan.hold(35_000);
        first.close().syncUninterruptibly();
        orphan.release(35_000);
        HeaderBudget.Holder account = budget.of(second);
        for (int i = 0; i < 10; i++) {
            account.hold(35_000);
            account.release(35_000);
        }
        account.hold(100_000);
        assertTrue(second.isOpen());
        account.hold(1);
        assertFalse(second.isOpen());
    }
}
