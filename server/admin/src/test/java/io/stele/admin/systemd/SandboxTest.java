package io.stele.admin.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SandboxTest {
    private static final String RELEASED = """
            # Written by 'stele init' or 'stele join'.
            [Unit]
            RequiresMountsFor="/srv/my disk" "/srv/wal"
            [Service]
            ReadWritePaths="-/etc/stele/host" "-/srv/my disk" "-/srv/wal"
            """;

    @Test
    void shouldKeepTheOperatorsLinesOnce(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("host.conf"), RELEASED);
        assertFalse(Sandbox.keepEdits(file));

        String own = "Environment=STELE_BACKUP_DIR=/backup\nReadWritePaths=/backup\n";
        Files.writeString(file, RELEASED + own);
        assertTrue(Sandbox.keepEdits(file));
        assertTrue(Sandbox.keepEdits(file));

        assertEquals("\n[Unit]\n[Service]\n" + own, Files.readString(directory.resolve(Sandbox.EDITS)));
    }
}
