package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.PartialBudget;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How the gateway reads connections whose requests have partly arrived. */
class PartialInputTest {
    private static final int REQUEST_LENGTH = 60_000;

    private int farewells;
    private final MemoryAccount account = new MemoryAccount(80_000, 400_000, () -> false);
    private final PartialBudget budget = new PartialBudget(account, REQUEST_LENGTH);
    private final EmbeddedChannel first = new EmbeddedChannel(new Lingering());
    private final EmbeddedChannel second = new EmbeddedChannel(new Lingering());
    private final PartialRequests firstRequests = Budgets.open(budget, first);
    private final PartialRequests secondRequests = Budgets.open(budget, second);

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

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            for (EmbeddedChannel channel : List.of(first, second)) {
                channel.freezeTime();
                channel.advanceTimeBy(1, TimeUnit.SECONDS);
                channel.runPendingTasks();
            }
        }
    }

    /** Gives the only turn to the first connection, and returns its charge. */
    private long makeSecondWait() {
        long held = firstRequests.hold(90_000);
        secondRequests.hold(90_000);
        assertTrue(isRead(first));
        assertFalse(isRead(second));
        return held;
    }

    @Test
    void shouldReadConnectionsInTurnsBeyondTheShare() {
        firstRequests.release(makeSecondWait());
        second.runPendingTasks();
        assertTrue(isRead(second));
    }

    @Test
    void shouldPassOnTheTurnOfAConnectionThatAwaitsItsResponse() {
        makeSecondWait();
        firstRequests.busy();
        pass(1);
        assertTrue(isRead(second));
    }

    @Test
    void shouldEndAllWaitsWhenMemoryIsNoLongerShort() {
        long held = firstRequests.hold(90_000);
        firstRequests.hold(10);
        secondRequests.hold(10);
        assertFalse(isRead(second));
        firstRequests.release(held);
        pass(1);
        assertTrue(isRead(first) && isRead(second));
    }

    @Test
    void shouldCloseAStalledConnectionAndResumeTheNext() {
        makeSecondWait();
        pass(PartialRequests.STALL_SECONDS);
        firstRequests.hold(20_000);
        pass(PartialRequests.STALL_SECONDS);
        assertTrue(first.isOpen());
        firstRequests.hold(100);
        pass(1);
        assertFalse(first.isOpen(), "trickling is no progress");
        assertTrue(second.isOpen() && isRead(second), "it had no chance to go on before");
        pass(PartialRequests.STALL_SECONDS + 1);
        assertEquals(0, account.bytes());
    }

    @Test
    void shouldRefuseTheLargestHolderFirstAndCloseNoConnection() {
        int count = 0;
        while (firstRequests.tryHold(10_000, 10_000) != PartialRequests.REFUSED) {
            count++;
        }
        assertEquals(30, count);
        assertTrue(secondRequests.tryHold(40_000, 40_000) > 0);
        assertTrue(first.isOpen() && second.isOpen());
        assertEquals(0, farewells);
    }

    @Test
    void shouldCloseAConnectionWhoseInputCannotBeRefusedOrHeld() {
        firstRequests.hold(REQUEST_LENGTH);
        secondRequests.hold(400_000);
        assertFalse(second.isOpen());
        assertTrue(first.isOpen());
        assertTrue(account.bytes() < 100_000);
    }

    @Test
    void shouldNotReadWhileARequestIsBeingAnswered() {
        firstRequests.busy();
        assertFalse(isRead(first));
        firstRequests.idle();
        assertTrue(isRead(first));
    }
}
