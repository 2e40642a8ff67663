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

    private final UnreadBudget budget = new UnreadBudget(BUDGET);
    private final EmbeddedChannel first = new EmbeddedChannel();
    private final EmbeddedChannel second = new EmbeddedChannel();
    private final UnreadResponses firstAnswers = open(first);
    private final UnreadResponses secondAnswers = open(second);
    private final List<String> asked = new ArrayList<>();

    private UnreadResponses open(EmbeddedChannel channel) {
        UnreadResponses answers = budget.open(channel);
        channel.pipeline().addLast(answers);
        return answers;
    }

    private static UnreadResponses.Reservation hold(UnreadResponses answers, int length) {
        UnreadResponses.Reservation room = answers.open();
        room.hold(length);
        return room;
    }

    private boolean suffices(UnreadResponses answers, int length, String name) {
        return answers.open().suffices(length, () -> asked.add(name));
    }

    private void sweep(int count) {
        for (int i = 0; i < count; i++) {
            budget.sweep();
        }
    }

    @Test
    void shouldLetOnlyThoseWaitWhoLeaveMuchUnread() {
        UnreadResponses.Reservation held = hold(firstAnswers, LONG);
        assertFalse(suffices(firstAnswers, LONG, "again"));
        assertFalse(suffices(firstAnswers, LONG, "and again"));
        assertTrue(suffices(firstAnswers, 100, ""), "short answers do not wait");
        assertTrue(suffices(secondAnswers, LONG, ""));
        assertEquals(List.of(), asked);
        held.end();
        assertEquals(List.of("again"), asked);
        assertEquals(LONG, budget.bytes());
    }

    @Test
    void shouldNotAskAgainForWhatIsWantedNoMore() {
        UnreadResponses.Reservation held = hold(firstAnswers, LONG);
        UnreadResponses.Reservation left = firstAnswers.open();
        assertFalse(left.suffices(LONG, () -> asked.add("left")));
        assertFalse(suffices(firstAnswers, LONG, "again"));
        left.end();
        held.end();
        assertEquals(List.of("again"), asked);
    }

    @Test
    void shouldServeThoseWhoReadWhileOthersFillTheBudget() {
        hold(secondAnswers, LONG).end();
        UnreadResponses.Reservation held = hold(firstAnswers, BUDGET);
        assertTrue(suffices(secondAnswers, LONG, ""));
        assertFalse(suffices(open(new EmbeddedChannel()), LONG, "stranger"));
        held.end();
        assertEquals(List.of("stranger"), asked);
    }

    @Test
    void shouldCloseThoseThatStandStillWhenOthersWait() {
        hold(firstAnswers, BUDGET);
        assertFalse(suffices(secondAnswers, LONG, "second"));
        sweep(UnreadBudget.STILL_SWEEPS_MAX - 1);
        assertTrue(first.isOpen());
        sweep(1);
        assertFalse(first.isOpen());
        assertEquals(List.of("second"), asked);
        assertEquals(LONG, budget.bytes());
    }

    @Test
    void shouldNotCloseThoseThatTakeTheirTime() {
        hold(firstAnswers, BUDGET);
        assertFalse(suffices(secondAnswers, LONG, "second"));
        for (int i = 0; i < 3; i++) {
            sweep(UnreadBudget.STILL_SWEEPS_MAX - 1);
            first.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        }
        assertTrue(first.isOpen());
        assertEquals(List.of(), asked);
    }

    @Test
    void shouldCloseWhoeverTakesNothingOfALongList() {
        firstAnswers.open().holdList();
        secondAnswers.open().holdList();
        sweep(UnreadBudget.STILL_LIST_SWEEPS_MAX - 1);
        second.writeOutbound(Unpooled.wrappedBuffer(new byte[2000]));
        sweep(1);
        assertFalse(first.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void shouldCloseWhoeverLeavesMostWhenItIsTooMuch() {
        hold(firstAnswers, BUDGET);
        hold(secondAnswers, (UnreadBudget.CLOSE_FACTOR - 1) * BUDGET);
        assertTrue(second.isOpen());
        hold(firstAnswers, 1);
        assertTrue(first.isOpen());
        assertFalse(second.isOpen());
        assertEquals(BUDGET + 1, budget.bytes());
    }
}
