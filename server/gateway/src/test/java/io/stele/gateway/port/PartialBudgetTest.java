package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class PartialBudgetTest {
    private static final int REQUEST_LENGTH = 60_000;

    private long nowNs = 1;
    private int farewells;
    private final PartialBudget budget = Budgets.partial(400_000, REQUEST_LENGTH, () -> nowNs);
    private final EmbeddedChannel first = new EmbeddedChannel(new Lingering());
    private final EmbeddedChannel second = new EmbeddedChannel(new Lingering());
    private final PartialRequests firstRequests = budget.open(first);
    private final PartialRequests secondRequests = budget.open(second);

    /** Ignores a close, like gRPC while a call is open. A stalled call never ends. */
    private final class Lingering extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            farewells++;
            promise.setSuccess();
        }
    }

    private static boolean isRead(EmbeddedChannel channel) {
        return channel.config().isAutoRead();
    }

    @Test
    void shouldReadOnlyTheOldestWhileOverTheBudget() {
        long held = firstRequests.hold(REQUEST_LENGTH);
        secondRequests.hold(REQUEST_LENGTH);
        assertTrue(isRead(first));
        assertFalse(isRead(second));
        firstRequests.release(held);
        assertTrue(isRead(second));
    }

    @Test
    void shouldCloseAStalledConnectionAndResumeTheNext() {
        firstRequests.hold(REQUEST_LENGTH);
        secondRequests.hold(REQUEST_LENGTH);
        nowNs += PartialBudget.STALL_NS + 1;
        budget.sweep();
        assertFalse(first.isOpen());
        assertTrue(second.isOpen() && isRead(second), "it had no chance to go on before");
        secondRequests.close();
        assertEquals(0, budget.bytes());
    }

    @Test
    void shouldRefuseTheLargestHolderFirstAndCloseNoConnection() {
        int count = 0;
        while (firstRequests.tryHold(10_000, 10_000) != PartialRequests.REFUSED) {
            count++;
        }
        assertEquals(29, count);
        assertTrue(secondRequests.tryHold(REQUEST_LENGTH, REQUEST_LENGTH) > 0);
        assertTrue(first.isOpen() && second.isOpen());
        assertEquals(0, farewells);
    }

    @Test
    void shouldCloseAConnectionWhoseInputCannotBeRefusedOrHeld() {
        firstRequests.hold(REQUEST_LENGTH);
        secondRequests.hold(400_000);
        assertFalse(second.isOpen());
        assertTrue(first.isOpen());
        assertTrue(budget.bytes() < 100_000);
    }

    @Test
    void shouldNotReadWhileARequestIsBeingAnswered() {
        firstRequests.busy();
        assertFalse(isRead(first));
        firstRequests.idle();
        assertTrue(isRead(first));
    }
}
