package io.stele.node.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class TimeMarksTest {
    private static final int CAPACITY = 64;

    @Test
    void shouldNeverDateAnEntryTooEarlyAndStayPreciseInProportion() {
        TimeMarks marks = new TimeMarks(CAPACITY);
        int entries = 100_000;
        for (long index = 1; index <= entries; index++) {
            marks.add(index, index, -index, 3 * index);
        }
        for (long index = 1; index <= entries; index++) {
            int mark = marks.covering(index);
            long lateMs = marks.timeMs(mark) - 3 * index;
            assertTrue(lateMs >= 0 && lateMs <= 2 * 3L * entries / (CAPACITY - 2), "entry " + index + ": " + lateMs);
            assertEquals(-marks.index(mark), marks.digest(mark));
        }
    }

    @Test
    void shouldBePreciseAgainOnceTheBacklogIsWritten() {
        TimeMarks marks = new TimeMarks(CAPACITY);
        for (long index = 1; index <= 1000; index++) {
            marks.add(index, index, 0, index);
        }
        marks.dropThrough(1000);
        marks.add(1001, 1001, 0, 1001);
        marks.add(1002, 1002, 0, 1002);

        assertEquals(3, marks.count());
        assertEquals(1001, marks.timeMs(marks.covering(1001)));
    }
}
