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

    private boolean suffices(UnreadResponses responses, int length, String name) {
        return responses.open().suffices(length, () -> retries.add(name));
    }

    private void sweep(int count) {
        for (int i = 0; i < count; i++) {
            budget.sweep();
        }
    }

    @Test
    void shouldDelayOnlyConnectionsWithMuchUnreadData() {
        UnreadResponses.Reservation held = hold(firstResponses, LONG);
        assertFalse(suffices(firstResponses, LONG, "again"));
        assertFalse(suffices(firstResponses, LONG, "and again"));
        assertTrue(suffices(firstResponses, 100, ""), "short answers do not wait");
        assertTrue(suffices(secondResponses, LONG, ""));
        assertEquals(List.of(), retries);
        held.end();
        assertEquals(List.of("again"), retries);
        assertEquals(2 * LONG, budget.bytes(), "the retried response, and that of the second connection");
    }

    /** Long responses could otherwise keep the budget full for as long as they last. */
    @Test
    void shouldLetShortReadsOvertakeWindowsOfLongResponses() {
        hold(secondResponses, LONG).end();
        UnreadResponses.Reservation held = hold(firstResponses, BUDGET);
        UnreadResponses.Reservation window = secondResponses.open();
        assertFalse(window.reserve(LONG, () -> retries.add("window")));
        UnreadResponses third = open(new EmbeddedChannel());
        hold(third, LONG).end();
        assertTrue(suffices(third, LONG, ""));
        held.end();
        assertEquals(List.of("window"), retries);
    }

    @Test
    void shouldNotRetryACancelledResponse() {
        UnreadResponses.Reservation held = hold(firstResponses, LONG);
        UnreadResponses.Reservation left = firstResponses.open();
        assertFalse(left.suffices(LONG, () -> retries.add("left")));
        assertFalse(suffices(firstResponses, LONG, "again"));
        left.end();
        held.end();
        assertEquals(List.of("again"), retries);
    }

    @Test
    void shouldServeReadersWhileOthersFillTheBudget() {
        hold(secondResponses, LONG).end();
        UnreadResponses.Reservation held = hold(firstResponses, BUDGET);
        assertTrue(suffices(secondResponses, LONG, ""));
        assertFalse(suffices(open(new EmbeddedChannel()), LONG, "stranger"));
        held.end();
        assertEquals(List.of("stranger"), retries);
    }

    @Test
    void shouldCloseStalledConnectionsWhenOthersWait() {
        hold(firstResponses, BUDGET);
        assertFalse(suffices(secondResponses, LONG, "second"));
        sweep(UnreadBudget.STALLED_SWEEPS_MAX - 1);
        assertTrue(first.isOpen());
        sweep(1);
        assertFalse(first.isOpen());
        assertEquals(List.of("second"), retries);
        assertEquals(LONG, budget.bytes());
    }

    @Test
    void shouldNotCloseSlowReaders() {
        hold(firstResponses, BUDGET);
        assertFalse(suffices(secondResponses, LONG, "second"));
        for (int i = 0; i < 3; i++) {
            sweep(UnreadBudget.STALLED_SWEEPS_MAX - 1);
            first.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        }
        assertTrue(first.isOpen());
        assertEquals(List.of(), retries);
    }

    @Test
    void shouldCloseAConnectionThatReadsNothingOfALongRevision() {
        firstResponses.open().holdRevision();
        secondResponses.open().holdRevision();
        sweep(UnreadBudget.STALLED_REVISION_SWEEPS_MAX - 1);
        second.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        sweep(1);
        assertFalse(first.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void shouldCloseTheLargestHolderFarBeyondTheBudget() {
        hold(firstResponses, BUDGET);
        hold(secondResponses, (UnreadBudget.CLOSE_FACTOR - 1) * BUDGET);
        assertTrue(second.isOpen());
        hold(firstResponses, 1);
        assertTrue(first.isOpen());
        assertFalse(second.isOpen());
        assertEquals(BUDGET + 1, budget.bytes());
    }
}
