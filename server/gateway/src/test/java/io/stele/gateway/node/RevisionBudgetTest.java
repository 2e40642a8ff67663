package io.stele.gateway.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.ImmediateEventExecutor;
import io.stele.gateway.port.Budgets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevisionBudgetTest {
    private final RevisionBudget budget = new RevisionBudget(Budgets.account(300), 100);

    private static final class ResponseSink implements RevisionBudget.Assembly {
        private boolean isPaused;
        private boolean hasGivenUp;

        @Override
        public void pause() {
            isPaused = true;
        }

        @Override
        public void unpause() {
            isPaused = false;
        }

        @Override
        public void giveUp() {
            hasGivenUp = true;
        }
    }

    private final ResponseSink first = new ResponseSink();
    private final ResponseSink second = new ResponseSink();
    private final ResponseSink third = new ResponseSink();
    private final RevisionBudget.Share firstShare = budget.begin(first, ImmediateEventExecutor.INSTANCE);
    private final RevisionBudget.Share secondShare = budget.begin(second, ImmediateEventExecutor.INSTANCE);

    @Test
    void shouldLetAllContinueWithinTheBudget() {
        firstShare.grow(50);
        secondShare.grow(50);
        assertFalse(first.isPaused);
        assertFalse(second.isPaused);
    }

    @Test
    void shouldLetOnlyTheOldestContinueBeyondTheBudget() {
        secondShare.grow(101);
        assertFalse(first.isPaused);
        assertTrue(second.isPaused);
        firstShare.grow(1_000);
        assertFalse(first.isPaused);
    }

    @Test
    void shouldCountSharedBytesOnceUntilTheirLastHolderEnds() {
        firstShare.grow(1, "revision", 90);
        secondShare.grow(2, "revision", 90);
        assertEquals(93, budget.bytes());
        assertFalse(second.isPaused);
        secondShare.complete();
        firstShare.end();
        assertEquals(92, budget.bytes());
        secondShare.end();
        assertEquals(0, budget.bytes());
        budget.begin(third, ImmediateEventExecutor.INSTANCE).grow(0, "revision", 90);
        assertEquals(90, budget.bytes());
    }

    /** Most responses end with their first frame. */
    @Test
    void shouldLetNewAssembliesStartBeyondTheBudget() {
        firstShare.grow(250);
        firstShare.complete();
        assertFalse(second.isPaused);
        RevisionBudget.Share thirdShare = budget.begin(third, ImmediateEventExecutor.INSTANCE);
        assertFalse(third.isPaused);
        thirdShare.grow(1);
        assertTrue(third.isPaused);
    }

    @Test
    void shouldLimitTheFirstFramesHeld() {
        List<ResponseSink> begun = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            ResponseSink answer = new ResponseSink();
            RevisionBudget.Share share = budget.begin(answer, ImmediateEventExecutor.INSTANCE);
            if (!answer.isPaused) {
                begun.add(answer);
                share.grow(10);
            }
        }
        assertEquals(16, begun.size());
        assertEquals(160, budget.bytes());
        assertTrue(second.isPaused);
        assertFalse(first.isPaused);
    }

    @Test
    void shouldNotPileUpResponsesBehindSlowReaders() {
        firstShare.grow(150);
        firstShare.complete();
        assertFalse(second.isPaused);
        secondShare.grow(50);
        assertFalse(second.isPaused);
        secondShare.grow(1);
        assertTrue(second.isPaused);
        firstShare.end();
        assertFalse(second.isPaused);
        assertEquals(51, budget.bytes());
    }

    @Test
    void shouldNotWaitForeverForAnUnreadResponse() {
        firstShare.grow(250);
        firstShare.complete();
        secondShare.grow(1);
        assertTrue(second.isPaused);
        firstShare.stall();
        assertFalse(second.isPaused);
        firstShare.end();
        secondShare.end();
        assertEquals(0, budget.bytes());
    }

    @Test
    void shouldNotPileUpStalledResponses() {
        List<ResponseSink> slow = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            ResponseSink answer = new ResponseSink();
            RevisionBudget.Share share = budget.begin(answer, ImmediateEventExecutor.INSTANCE);
            share.grow(250);
            share.complete();
            share.stall();
            slow.add(answer);
        }
        assertEquals(
                List.of(false, true, true, true, true),
                slow.stream().map(answer -> answer.hasGivenUp).toList());
    }

    @Test
    void shouldKeepStalledResponsesWhileMemoryIsFree() {
        firstShare.grow(150);
        firstShare.complete();
        firstShare.stall();
        secondShare.grow(150);
        secondShare.complete();
        secondShare.stall();
        RevisionBudget.Share thirdShare = budget.begin(third, ImmediateEventExecutor.INSTANCE);
        assertFalse(second.hasGivenUp);
        thirdShare.grow(1);
        assertTrue(second.hasGivenUp);
        assertFalse(first.hasGivenUp);
        firstShare.end();
        secondShare.end();
        assertEquals(1, budget.bytes());
    }

    @Test
    void shouldResumeTheNextWhenTheOldestIsCancelled() {
        secondShare.grow(1);
        firstShare.grow(150);
        assertTrue(second.isPaused);
        firstShare.end();
        assertFalse(second.isPaused);
        assertEquals(1, budget.bytes());
    }
}
