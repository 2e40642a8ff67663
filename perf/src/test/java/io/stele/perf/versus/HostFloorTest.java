package io.stele.perf.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.report.LoadCurves;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFloorTest {
    @Test
    void shouldRecordOneLatencyForEachRequestSent(@TempDir Path directory) throws Exception {
        LoadCurves.Step step = HostFloor.measure(directory, 2_000, Duration.ofMillis(100), 288);
        long count = step.latencies().getTotalCount();
        assertTrue(count == 200 || (count < 200 && step.isOverloaded()), "replies: " + count);
        assertEquals(0, directory.toFile().list().length);
    }
}
