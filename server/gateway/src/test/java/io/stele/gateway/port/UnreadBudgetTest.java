package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreadBudgetTest {
    private static final int LONG = 100_000;
    private static final int BUDGET = UnreadBudget.CONNECTIONS_MIN * LONG;

    private static final int LIMIT = 2 * BUDGET;

    private final UnreadBudget budget = Budgets.unread(BUDGET);
    private final EmbeddedChannel first = new EmbeddedChannel();
    private final EmbeddedChannel second = new EmbeddedChannel();
    private final UnreadResponses firstResponses = open(first);
    private final UnreadResponses secondResponses = open(second);
    private final List<String> retries = new ArrayList<>();

    private UnreadResponses open(EmbeddedChannel channel) {
        UnreadResponses responses = budget.open(channel);
        channel.pipeline().addLast(responses);
        return responses;
    }

    private static UnreadResponses.Reservation hold(UnreadResponses responses, int length) {
        UnreadResponses.Reservation reservation = responses.open();
        reservation.hold(length);
        return reservation;
    }

    private boolean reserve(UnreadResponses responses, int length, String name) {
        return responses.open().reserve(length, () -> retries.add(name));
    }

    private void sweep(long count) {
        for (long i = 0; i < count; i++) {
            budget.sweep();
            runTasks();
        }
    }

    private void runTasks() {
        first.runPendingTasks();
        second.runPendingTasks();
    }

    @Test
    void shouldReadAheadOnlyForConnectionsWithLittleUnreadData() {
        UnreadResponses.Reservation held = hold(firstResponses, LONG);
        assertFalse(firstResponses.open().tryReadAhead(LONG));
        assertTrue(secondResponses.open().tryReadAhead(LONG));
        held.end();
        assertTrue(firstResponses.open().tryReadAhead(LONG));
        assertEquals(2 * LONG, budget.bytes());
    }

    @Test
    void shouldServeWaitingFramesInOrderAsFarAsMemoryIsFreed() {
        hold(firstResponses, LIMIT - LONG);
        UnreadResponses.Reservation held = hold(firstResponses, LONG);
        assertFalse(reserve(secondResponses, LONG, "older"));
        assertFalse(reserve(firstResponses, LONG, "newer"));
        held.end();
        runTasks();
        assertEquals(List.of("older"), retries);
    }

    @Test
    void shouldNotCloseAConnectionThatWaitsForTheNode() {
        assertTrue(reserve(firstResponses, LIMIT, ""));
        assertFalse(reserve(secondResponses, LONG, "second"));
        sweep(2 * UnreadBudget.BLOCKING_SWEEPS);
        assertTrue(first.isOpen());
    }

    @Test
    void shouldNotRetryACancelledResponse() {
        UnreadResponses.Reservation held = hold(firstResponses, LIMIT);
        UnreadResponses.Reservation left = firstResponses.open();
        assertFalse(left.reserve(LONG, () -> retries.add("left")));
        assertFalse(reserve(firstResponses, LONG, "again"));
        left.end();
        held.end();
        runTasks();
        assertEquals(List.of("again"), retries);
    }

    @Test
    void shouldServeByCreditWhileReadAheadFillsTheShare() {
        hold(firstResponses, BUDGET);
        assertFalse(secondResponses.open().tryReadAhead(LONG));
        assertTrue(reserve(secondResponses, LONG, ""));
        assertTrue(reserve(firstResponses, LONG, ""), "another stream of the same connection");
    }

    @Test
    void shouldCloseStalledConnectionsWhenOthersWait() {
        hold(firstResponses, LIMIT);
        assertFalse(reserve(secondResponses, LONG, "second"));
        sweep(UnreadBudget.BLOCKING_SWEEPS - 1);
        assertTrue(first.isOpen());
        sweep(1);
        assertFalse(first.isOpen());
        assertEquals(List.of("second"), retries);
        assertEquals(LONG, budget.bytes());
    }

    @Test
    void shouldNotCloseSlowReaders() {
        hold(firstResponses, LIMIT);
        assertFalse(reserve(secondResponses, LONG, "second"));
        for (int i = 0; i < 3; i++) {
            sweep(UnreadBudget.BLOCKING_SWEEPS - 1);
            first.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        }
        assertTrue(first.isOpen());
        assertEquals(List.of(), retries);
    }

    @Test
    void shouldCloseAConnectionThatReadsNothingOfALongRevision() {
        firstResponses.open().holdRevision();
        secondResponses.open().holdRevision();
        sweep(UnreadBudget.STALLED_SWEEPS - 1);
        second.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        sweep(1);
        assertFalse(first.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void shouldCloseTheLargestHolderFarBeyondTheBudget() {
        hold(firstResponses, BUDGET);
        hold(secondResponses, LIMIT + (UnreadBudget.EXCESS_SHARES - 1) * BUDGET);
        runTasks();
        assertTrue(second.isOpen());
        hold(firstResponses, 1);
        runTasks();
        assertTrue(first.isOpen());
        assertFalse(second.isOpen());
        assertEquals(BUDGET + 1, budget.bytes());
    }
}
