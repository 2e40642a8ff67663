package io.stele.server.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
    @TempDir
    Path directory;

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    /** Writes one line a day; two fill a file. */
    private List<String> write(int count, int ageDays, int backups, boolean compresses) throws IOException {
        LogRotation settings = new LogRotation(4, Duration.ofDays(ageDays), backups, ZoneOffset.UTC, compresses);
        try (RotatingFile file = new RotatingFile(directory.resolve("a.log"), settings, () -> now, Runnable::run)) {
            for (int i = 0; i < count; i++) {
                file.write((i + "\n").getBytes(UTF_8));
                now = now.plus(Duration.ofDays(1));
            }
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldKeepTheNewestBackupsCompressed() throws IOException {
        Files.createFile(directory.resolve("a-other.log"));
        assertEquals(
                List.of("a-2026-01-05T00-00-00.000.log.gz", "a-2026-01-07T00-00-00.000.log.gz", "a-other.log", "a.log"),
                write(7, 0, 2, true));
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(directory.resolve("a-2026-01-07T00-00-00.000.log.gz")))) {
            assertEquals("4\n5\n", new String(in.readAllBytes(), UTF_8));
        }
        assertEquals("6\n", Files.readString(directory.resolve("a.log")));
    }

    @Test
    void shouldDeleteBackupsByAge() throws IOException {
        assertEquals(List.of("a-2026-01-07T00-00-00.000.log", "a.log"), write(7, 1, 0, false));
    }

    @Test
    void shouldReadEtcdsSettings() {
        assertEquals(
                new LogRotation(1 << 20, Duration.ofDays(2), 3, ZoneOffset.UTC, true),
                LogRotation.parse("{\"maxsize\": 1, \"MaxAge\": 2, \"maxbackups\": 3, \"compress\": true, \"x\": 1}"));
        assertEquals(100 << 20, LogRotation.parse("{}").bytesMax());
        assertThrows(ConfigException.class, () -> LogRotation.parse("{\"maxsize\": \"1\"}"));
        assertThrows(ConfigException.class, () -> LogRotation.parse("{"));
    }
}
