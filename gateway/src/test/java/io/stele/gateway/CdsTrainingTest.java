package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.server.cli.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If the training run fails, {@code bin/stele} only starts more slowly, so nothing else would show it. */
final class CdsTrainingTest {
    @Test
    void shouldRunTheSampleLoadWithoutTheOperatorsDirectories(@TempDir Path directory) throws Exception {
        Path wal = directory.resolve("wal");
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@../config/jvm.flags",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "rehearse");
        command.environment().put("STELE_WAL_DIR", wal.toString());
        command.environment().put("ETCD_WAL_DIR", wal.toString());

        Process process = command.redirectErrorStream(true).start();
        String log = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), log);
        assertTrue(log.contains("of 24 sample requests succeeded"), log);
        assertFalse(Files.exists(wal));
    }
}
