package io.stele.perf.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.perf.process.Standstills;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WriteGapsTest {
    @Test
    void shouldSayHowLongNothingWasWritten() {
        AtomicLong nowNs = new AtomicLong();
        Standstills standstills = new Standstills();
        WriteGaps gaps = new WriteGaps(standstills, nowNs::get);
        assertEquals(0, gaps.percentileMs(0.5));
        gaps.begin();
        for (long ms : new long[] {10, 60, 80, 5_080, 5_100}) {
            nowNs.set(TimeUnit.MILLISECONDS.toNanos(ms));
            gaps.onAcknowledged();
        }
        standstills.add(TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.MILLISECONDS.toNanos(5_075));
        gaps.end();
        assertEquals("no write for 50 ms, 10 ms after it began", gaps.lastInWords());
        assertEquals(50, gaps.percentileMs(0.5));
        assertEquals(50, gaps.percentileMs(0.99));
    }
}
