package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.HostPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After the loss of all hosts, a new one restores an encrypted backup. */
@Tag("slow")
final class ResumedBackupTest {
    @TempDir
    private Path root;

    @AutoClose
    private ServedHost host;

    private Path backup;
    private Path key;

    @BeforeEach
    void loseACluster() throws IOException {
        try (BackedUpMember member = new BackedUpMember(root.resolve("lost"), 1)) {
            member.isEncrypted = true;
            member.start();
            member.write(5, 10);
            assertTrue(member.runUntilHealthy(60_000));
            backup = member.directory;
            key = member.keyFile;
        }
        host = new ServedHost(root.resolve("new"), new StringBuilder());
    }

    @Test
    void shouldGoOnWithTheBackupThatItHasRestored() throws IOException {
        init();
        String output = restore();

        assertTrue(output.contains("ok: the backup can be restored"), output);
        assertEquals(backup.toString(), host.startedWith().get("backup-dir"));
        assertEquals(
                Files.readString(key),
                Files.readString(Path.of(host.startedWith().get("backup-key-file"))));
        assertEquals(2, timelineCount());
    }

    @Test
    void shouldKeepTheDestinationThatTheHostHas() {
        String own = root.resolve("rehearsal").toString();
        init("--set=backup-dir=" + own);
        restore();

        assertEquals(own, host.startedWith().get("backup-dir"));
        assertFalse(host.settings().containsKey("backup-key-file"));
        assertEquals(1, timelineCount());
    }

    private void init(String... more) {
        succeeded(Stream.concat(
                        Stream.of(
                                "init",
                                "--name=m1",
                                "--address=127.0.0.1",
                                "--ignore-checks=disk",
                                "--port=" + HostPorts.free()),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private String restore() {
        return succeeded(
                "restore",
                "--allow-auth-disabled",
                "--",
                "--backup-dir",
                backup.toString(),
                "--backup-key-file=" + key);
    }

    private String succeeded(String... command) {
        ServedHost.Result result = host.stele(command);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    private long timelineCount() {
        return CommandRun.of(root, "backup list --backup-dir=" + backup + " --backup-key-file=" + key)
                .succeeded()
                .lines()
                .filter(line -> line.startsWith("history "))
                .count();
    }
}
