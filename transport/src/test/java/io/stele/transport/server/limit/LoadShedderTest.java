package io.stele.transport.server.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue that serves one request in each unit of time, in their order. */
class LoadShedderTest {
    private static final long TIMEOUT = 1000;

    /** The part of a caller's wait that the queue does not see. */
    private static final long UNSEEN = TIMEOUT / 10;

    private record Arrival(long at, long timeout) {}

    private record Result(int inTime, int shed, long lastShedArrival) {}

    private static Result serve(List<Arrival> arrivals, long beganAt, boolean sheds) {
        LoadShedder shedder = new LoadShedder();
        long now = beganAt;
        int inTime = 0;
        int shed = 0;
        long lastShedArrival = Long.MIN_VALUE;
        for (Arrival each : arrivals) {
            now = Math.max(now, each.at);
            long remaining = each.at + each.timeout - now;
            if (sheds && shedder.hasShed(each.timeout, remaining, now)) {
                shed++;
                lastShedArrival = each.at;
            } else if (remaining <= 0) {
                shedder.onMissed(each.timeout, remaining, now);
            } else {
                now++;
                inTime += remaining > UNSEEN ? 1 : 0;
            }
        }
        return new Result(inTime, shed, lastShedArrival);
    }

    private static List<Arrival> steady(long from, long to, double rate, long timeout) {
        List<Arrival> arrivals = new ArrayList<>();
        for (int i = 0; i < (to - from) * rate; i++) {
            arrivals.add(new Arrival(from + (long) (i / rate), timeout));
        }
        return arrivals;
    }

    /** Each seed begins with an overload. Its later bursts fit their timeouts, some of them only just. */
    @Test
    void shouldShedNothingThatArrivesAfterAnOverloadAndFits() {
        for (long seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long origin = random.nextLong(Long.MIN_VALUE / 2, Long.MAX_VALUE / 2);
            long end = origin + random.nextLong(3 * TIMEOUT, 6 * TIMEOUT);
            List<Arrival> arrivals = steady(origin, end, random.nextDouble(2, 6), TIMEOUT);
            for (long at = end + TIMEOUT; at < end + 10 * TIMEOUT; ) {
                long timeout = random.nextLong(2, 3 * TIMEOUT);
                int count = (int) random.nextLong(1, timeout);
                arrivals.addAll(steady(at, at + 1, count, timeout));
                at += count + random.nextInt(2) * random.nextLong(TIMEOUT);
            }

            Result result = serve(arrivals, origin, true);

            assertTrue(result.shed > 0 && result.lastShedArrival < end, "seed " + seed + ": " + result);
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {1.2, 3, 10})
    void shouldServeMostOfItsCapacityInTimeInALastingOverload(double times) {
        List<Arrival> arrivals = steady(0, 100 * TIMEOUT, times, TIMEOUT);

        assertTrue(serve(arrivals, 0, true).inTime > 70 * TIMEOUT);
        assertTrue(serve(arrivals, 0, false).inTime < 10 * TIMEOUT, "dropping only the expired ones is no cure");
    }

    @Test
    void shouldShedNothingAfterAPauseWhoseBacklogIsWorkedOff() {
        assertEquals(0, serve(steady(0, 20 * TIMEOUT, 0.9, TIMEOUT), 5 * TIMEOUT, true).shed);
    }

    @Test
    void shouldSpareMorePatientCallersAndThoseThatHaveHardlyWaited() {
        LoadShedder shedder = new LoadShedder();
        assertFalse(shedder.onMissed(TIMEOUT, 0, 0));
        assertTrue(shedder.onMissed(TIMEOUT, 0, TIMEOUT / 2));

        assertTrue(shedder.hasShed(TIMEOUT, TIMEOUT / 2, TIMEOUT / 2));
        assertFalse(shedder.hasShed(10 * TIMEOUT, 2 * TIMEOUT, TIMEOUT / 2));
        assertFalse(shedder.hasShed(TIMEOUT, TIMEOUT * 4 / 5, TIMEOUT / 2));
    }

    @Test
    void shouldCountACallerThatGivesUpOnlyLateInItsTimeout() {
        LoadShedder shedder = new LoadShedder();
        for (long now = 0; now < 2 * TIMEOUT; now += 10) {
            assertFalse(shedder.onMissed(TIMEOUT, TIMEOUT * 3 / 4, now));
        }
        assertFalse(shedder.onMissed(TIMEOUT, TIMEOUT / 4, 2 * TIMEOUT));
        assertTrue(shedder.onMissed(TIMEOUT, TIMEOUT / 4, 2 * TIMEOUT + TIMEOUT / 4));
    }
}
