package io.stele.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.server.host.HostPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot without authentication replaces a store that has it only on request. */
@Tag("slow")
final class ProtectedRestoreTest {
    @TempDir
    private Path root;

    @BeforeEach
    void saveOpenSnapshot() throws IOException {
        try (BackedUpMember member = new BackedUpMember(root.resolve("source"), 1)) {
            member.start();
            assertTrue(member.runUntilHealthy(60_000));
        }
        run("backup extract ~/open --backup-dir=~/source/backup").succeeded();
    }

    @Test
    void shouldRefuseToReplaceProtectedData() throws IOException {
        try (InputStream in = new GZIPInputStream(NewerEtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.db.gz"))) {
            Files.copy(in, root.resolve("protected"));
        }
        run("snapshot restore ~/protected --data-dir=~/data").succeeded();

        String restore = "snapshot restore ~/open --set-aside --data-dir=~/data";
        CommandRun refused = run(restore);
        assertEquals(1, refused.exitCode());
        assertTrue(refused.output().contains("--allow-auth-disabled"), refused.output());
        assertFalse(Files.exists(root.resolve("data/before-restore-1")));
        run(restore + " --allow-auth-disabled").succeeded();
        run(restore).succeeded();
    }

    @Test
    void shouldRefuseOnAHostFromInit() {
        String host = " --config-file=~/host/stele.yaml";
        run("init --name=m1 --address=127.0.0.1 --ignore-checks=disk --port=" + HostPorts.free() + host)
                .succeeded();

        assertEquals(1, run("restore --snapshot ~/open" + host).exitCode());
        run("restore --snapshot ~/open --allow-auth-disabled" + host).succeeded();
    }

    private CommandRun run(String words) {
        return CommandRun.of(root, words);
    }
}
