package io.stele.gateway.platform;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.metrics.MetricsWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessMetricsTest {
    @Test
    void shouldLeaveOutOnlyTheMemoryAndOpenFilesWithoutProc(@TempDir Path directory) {
        MetricsWriter page = new MetricsWriter();
        new ProcessMetrics(page, directory.resolve("absent")).write();
        assertFalse(page.text().contains("process_resident_memory_bytes"));
        assertFalse(page.text().contains("process_open_fds"));
        assertTrue(page.text().contains("process_max_fds"));
        assertTrue(page.text().contains("stele_heap_used_bytes"));
    }
}
