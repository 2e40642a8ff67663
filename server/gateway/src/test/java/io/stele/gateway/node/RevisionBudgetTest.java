package io.stele.gateway.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.ImmediateEventExecutor;
import io.stele.gateway.port.Budgets;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RevisionBudgetTest {
    private final MemoryAccount account = Budgets.account(301);
    private final RevisionBudget budget = new RevisionBudget(account, 100);
    private final Response first = new Response();
    private final Response second = new Response();

    /** Like a stream, it asks the budget after each frame, and when it is resumed. */
    private final class Response implements RevisionBudget.Assembly {
        final RevisionBudget.Share share = budget.begin(this, ImmediateEventExecutor.INSTANCE);
        boolean isPaused;
        boolean hasGivenUp;

        void grow(long length) {
            share.grow(length);
            resume();
        }

        Response stallWith(long length) {
            grow(length);
            share.complete();
            share.stall();
            return this;
        }

        @Override
        public void resume() {
            isPaused = share.mustPause();
        }

        @Override
        public void giveUp() {
            hasGivenUp = true;
        }
    }

    @Test
    void shouldLetAllContinueWithinTheBudget() {
        first.grow(50);
        second.grow(50);
        assertFalse(first.isPaused || second.isPaused);
    }

    @Test
    void shouldLetOnlyTheOldestContinueBeyondTheBudget() {
        second.grow(101);
        first.grow(1_000);
        assertFalse(first.isPaused);
        assertTrue(second.isPaused);
    }

    @Test
    void shouldCountSharedBytesOnceUntilTheirLastHolderEnds() {
        first.share.grow(1, "revision", 90);
        second.share.grow(2, "revision", 90);
        assertEquals(93, account.bytes());
        assertFalse(second.share.mustPause());
        second.share.complete();
        first.share.end();
        assertEquals(92, account.bytes());
        second.share.end();
        assertEquals(0, account.bytes());
        new Response().share.grow(0, "revision", 90);
        assertEquals(90, account.bytes());
    }

    @Test
    void shouldNotPileUpResponsesBehindSlowReaders() {
        first.grow(150);
        first.share.complete();
        second.grow(50);
        assertFalse(second.isPaused);
        second.grow(1);
        assertTrue(second.isPaused);
        first.share.end();
        assertFalse(second.isPaused);
        assertEquals(51, account.bytes());
    }

    @Test
    void shouldNotWaitForeverForAnUnreadResponse() {
        first.grow(250);
        first.share.complete();
        second.grow(1);
        assertTrue(second.isPaused);
        first.share.stall();
        assertFalse(second.isPaused);
        first.share.end();
        second.share.end();
        assertEquals(0, account.bytes());
    }

    @Test
    void shouldNotPileUpStalledResponses() {
        List<Response> slow =
                Stream.generate(() -> new Response().stallWith(250)).limit(5).toList();
        assertEquals(
                List.of(false, true, true, true, true),
                slow.stream().map(response -> response.hasGivenUp).toList());
        slow.forEach(response -> response.share.end());
        assertEquals(0, account.bytes());
    }

    @Test
    void shouldKeepStalledResponsesWhileMemoryIsFree() {
        first.stallWith(150);
        second.stallWith(150);
        assertFalse(second.hasGivenUp);
        new Response().grow(1);
        assertTrue(second.hasGivenUp);
        assertFalse(first.hasGivenUp);
        first.share.end();
        second.share.end();
        assertEquals(1, account.bytes());
    }

    @Test
    void shouldResumeTheNextWhenTheOldestIsCancelled() {
        first.grow(150);
        second.grow(1);
        assertTrue(second.isPaused);
        first.share.end();
        assertFalse(second.isPaused);
        assertEquals(1, account.bytes());
    }
}
