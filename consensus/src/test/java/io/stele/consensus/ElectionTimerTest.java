package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** How long a member that has granted a pre-vote waits before its own campaign, while a voter reports a save. */
final class ElectionTimerTest {
    private final RaftConfig config = Cluster.config(1);
    private final int timeout = config.electionTicks();
    private final ElectionTimer timer = new ElectionTimer(config, new Jitter(1));

    @Test
    void shouldGiveARivalTheTimeOfTheLongestSave() {
        failElection(20 * timeout);
        failElection(1);
        timer.defer(2);
        timer.defer(2);

        assertEquals(20 * timeout + timeout / 2, ticksUntilDue());
    }

    @Test
    void shouldGiveAFarRivalARoundTripMore() {
        failElection(20 * timeout);
        timer.roundTripTicks(2L * timeout);
        timer.defer(2);

        assertEquals(22 * timeout + timeout / 2, ticksUntilDue());
    }

    @Test
    void shouldGiveThatTimeOnlyOnce() {
        failElection(20 * timeout);
        timer.defer(2);
        ticksUntilDue();
        timer.defer(3);

        assertEquals(timeout / 2, ticksUntilDue());
    }

    @Test
    void shouldStopWaitingForARivalThatStillAsks() {
        failElection(20 * timeout);
        timer.defer(2);
        for (int i = 0; i < 2 * timeout; i++) {
            timer.tick(false);
        }
        timer.defer(2);

        assertEquals(timeout / 2, ticksUntilDue());
    }

    @Test
    void shouldNotWaitAsLongAsADiskHung() {
        failElection(1000 * timeout);
        timer.defer(2);

        assertTrue(ticksUntilDue() < 33 * timeout);
    }

    @Test
    void shouldForgetSavesOnceThereIsALeader() {
        failElection(20 * timeout);
        timer.onLeader();
        timer.defer(2);

        assertTrue(ticksUntilDue() < 2 * timeout);
    }

    private void failElection(int saveTicks) {
        timer.onVote();
        for (int i = 0; i < saveTicks; i++) {
            timer.tick(true);
        }
        timer.reset();
    }

    private int ticksUntilDue() {
        int ticks = 0;
        for (; !timer.isDue(); ticks++) {
            timer.onSaveReport();
            timer.tick(false);
        }
        return ticks;
    }
}
