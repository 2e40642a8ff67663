package io.stele.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class PauseDetectorTest {
    private static final long MS = 1_000_000;
    private static final long PAUSE_NS = 250 * MS;

    private long nowNs;
    private long activeNs;
    private long cpuNs;
    private int sampleCount;
    private final PauseDetector detector = new PauseDetector(
            () -> {
                sampleCount++;
                return cpuNs;
            },
            PAUSE_NS);

    @Test
    void shouldReadTheCpuTimeOncePerPauseTimeUnderALightLoad() {
        for (int i = 0; i < 1000; i++) {
            assertFalse(cycle(MS / 2, 0, 9 * MS + MS / 2));
        }
        assertEquals(40, sampleCount);
    }

    /** After any load, a gap is a pause if the thread had no CPU for that long, within an eighth of that time. */
    @Test
    void shouldTellAPauseFromWorkAfterAnyLoad() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 2000; round++) {
            long sleepNsMax = 1 + (random.nextBoolean() ? 0 : 50 * MS);
            for (int i = random.nextInt(1, 200); i > 0; i--) {
                assertFalse(cycle(random.nextLong(5 * MS), random.nextLong(MS), random.nextLong(sleepNsMax)));
            }
            long workNs = random.nextLong(3 * PAUSE_NS);
            long pausedNs = PAUSE_NS + random.nextLong(PAUSE_NS);
            switch (random.nextInt(3)) {
                case 0 -> assertTrue(cycle(workNs, pausedNs, 0));
                case 1 -> assertTrue(cycle(workNs, 0, pausedNs));
                default -> assertFalse(cycle(workNs, random.nextLong(PAUSE_NS * 7 / 8), 0));
            }
        }
    }

    /** A duty cycle, in which the thread works and is preempted, and the sleep after it. */
    private boolean cycle(long workNs, long preemptedNs, long sleepNs) {
        long gapNs = workNs + preemptedNs + sleepNs;
        cpuNs += workNs;
        activeNs += workNs + preemptedNs;
        nowNs += gapNs;
        return detector.wasPaused(gapNs, nowNs, activeNs);
    }
}
