package io.stele.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeriesTest {
    /** A member that took an older series of its own for a later one would take it for a copy's, and fork. */
    @ParameterizedTest
    @CsvSource({
        "100, 0, 900, 21, true",
        "100, 9, 900, 10, true",
        "100, 21, 900, 21, false",
        "900, 21, 100, 0, false",
        "900, 21, 1000, 0, true",
        "1000, 0, 900, 21, false"
    })
    void shouldOrderSeriesByTheirSecondAndThenByTheirIndex(
            long timeMs, long index, long otherTimeMs, long otherIndex, boolean isBefore) {
        Series series = Series.of(null, 1, timeMs, index, (short) 2, false);
        Series other = Series.of(null, 1, otherTimeMs, otherIndex, (short) 1, false);

        assertEquals(isBefore, series.beganBefore(other));
    }
}
