package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.node.platform.DiskPace.Speed;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskPaceTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @CsvSource({"GENTLE, 1, 9", "BEHIND, 3, 3", "URGENT, 3, 0", "GENTLE, 60000, 20"})
    void shouldRestUntilItsShareHoldsButNotForAWholeProcessPause(Speed speed, long stepMs, long restMs) {
        DiskPace pace = new DiskPace();
        pace.speed(speed);
        assertEquals(restMs * MS, pace.restNs(stepMs * MS));
        assertEquals(stepMs * MS, pace.usedNs());
    }
}
