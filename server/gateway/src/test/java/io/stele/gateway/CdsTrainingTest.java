package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If the training run fails, {@code bin/stele} only starts more slowly, so nothing else would show it. */
@Tag("slow")
final class CdsTrainingTest {
    @Test
    void shouldRunTheSampleLoadWithoutTheOperatorsDirectories(@TempDir Path directory) throws Exception {
        Path wal = directory.resolve("wal");

        String log = Program.java(Main.class.getName())
                .with(Map.of("STELE_WAL_DIR", wal.toString(), "ETCD_WAL_DIR", wal.toString()))
                .output("rehearse");

        assertTrue(log.contains(" 24 of 24 sample requests succeeded"), log);
        assertFalse(Files.exists(wal));
    }
}
