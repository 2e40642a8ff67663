package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadUsageTest {
    @TempDir
    Path thread;

    @Test
    void shouldReadTheFilesOfLinux() throws IOException {
        Files.writeString(thread.resolve("schedstat"), "1079455 3569567 2\n");
        Files.writeString(thread.resolve("stat"), "77 (a) b) S 1 77 77 0 -1 4194368 900 0 42 0 5 6\n");
        Files.writeString(thread.resolve("io"), "rchar: 1\nread_bytes: 8192\nwrite_bytes: 0\n");
        try (ThreadUsage.Source source = new ThreadUsage.Source(thread)) {
            assertEquals(new ThreadUsage(1079455, 3569567, 42, 8192), source.get());
            Files.writeString(thread.resolve("schedstat"), "5 6 7\n");
            assertEquals(new ThreadUsage(5, 6, 42, 8192), source.get());
        }
    }

    @Test
    void shouldReportNothingOnOtherSystems() {
        assertEquals(ThreadUsage.UNKNOWN, new ThreadUsage.Source(thread).get());
    }
}
