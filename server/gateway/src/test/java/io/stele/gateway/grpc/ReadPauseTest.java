package io.stele.gateway.grpc;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ReadPauseTest {
    private static final int CALL_COUNT = 2000;

    /** Calls at a constant rate, of which the member refuses two in three. */
    private record Load(long gapNs, long timeoutNs, int requestLength) {}

    private record Outcome(int roundCount, long pauseNsMax) {}

    private static Outcome run(Load load) {
        long beganNs = Long.MAX_VALUE - SECONDS.toNanos(1); // the clock overflows on the way
        ReadPause pause = new ReadPause(beganNs);
        int roundCount = 0;
        long pauseNsMax = 0;
        long elapsedNs = 0;
        int call = 1;
        while (call <= CALL_COUNT) {
            elapsedNs = Math.max(elapsedNs, call * load.gapNs());
            for (; call * load.gapNs() <= elapsedNs; call++) {
                pause.onRead(load.requestLength());
                pause.onCall(load.timeoutNs());
                if (call % 3 != 0) {
                    pause.onRefused();
                }
            }
            long pauseNs = pause.endRound(beganNs + elapsedNs);
            roundCount++;
            pauseNsMax = Math.max(pauseNsMax, pauseNs);
            elapsedNs += pauseNs;
        }
        return new Outcome(roundCount, pauseNsMax);
    }

    @Test
    void shouldReadTheCallsOfABusyConnectionTogether() {
        Outcome outcome = run(new Load(MILLISECONDS.toNanos(1), SECONDS.toNanos(2), 2000));

        assertTrue(outcome.roundCount() <= CALL_COUNT / 15, outcome.toString());
    }

    @Test
    void shouldNotPauseAConnectionWithRareRefusals() {
        assertEquals(new Outcome(CALL_COUNT, 0), run(new Load(ReadPause.PAUSE_NS_MAX, SECONDS.toNanos(5), 100)));
    }

    @Test
    void shouldNotPauseOnceTheRefusalsHaveEnded() {
        ReadPause pause = new ReadPause(0);
        pause.onRefused();
        assertEquals(0, pause.endRound(MILLISECONDS.toNanos(1)));
        pause.onRefused();
        assertEquals(ReadPause.PAUSE_NS_MAX, pause.endRound(MILLISECONDS.toNanos(2)));

        pause.onRead(100);

        assertEquals(0, pause.endRound(MILLISECONDS.toNanos(2) + ReadPause.PAUSE_NS_MAX));
    }

    @Test
    void shouldKeepEachPauseWithinTheTimeoutAndTheWindow() {
        Random random = new Random(116);
        for (int round = 0; round < 500; round++) {
            Load load = new Load(
                    MICROSECONDS.toNanos(10L << random.nextInt(13)),
                    MILLISECONDS.toNanos(10L << random.nextInt(13)),
                    100 << random.nextInt(14));
            long pauseNs = run(load).pauseNsMax();

            assertTrue(pauseNs <= ReadPause.PAUSE_NS_MAX, load.toString());
            assertTrue(pauseNs <= load.timeoutNs() / ReadPause.TIMEOUT_FRACTION, load.toString());
            long length = pauseNs / load.gapNs() * load.requestLength();
            assertTrue(length <= 2 * ReadPause.BYTES_MAX, load + ": " + length + " bytes");
        }
    }
}
