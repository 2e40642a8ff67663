package io.stele.perf.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WriteGapsTest {
    @Test
    void shouldReportTheLongestWriteGap() {
        AtomicLong nowNs = new AtomicLong();
        ProcessPauses pauses = new ProcessPauses();
        WriteGaps gaps = new WriteGaps(pauses, nowNs::get);
        assertEquals(0, gaps.percentileMs(0.5));
        gaps.begin();
        for (long ms : new long[] {10, 60, 80, 5_080, 5_100}) {
            nowNs.set(TimeUnit.MILLISECONDS.toNanos(ms));
            gaps.onAcknowledged();
        }
        pauses.add(TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.MILLISECONDS.toNanos(5_075));
        gaps.end();
        assertEquals("no write for 50 ms, 10 ms after it began", gaps.describeLast());
        assertEquals(50, gaps.percentileMs(0.5));
        assertEquals(50, gaps.percentileMs(0.99));
    }
}
