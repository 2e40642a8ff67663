package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.HostPorts;
import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.machine.StateMachine;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"data", "wal"})
    void shouldRefuseIfOnlyTheWalHasEnabledAuthentication(String walName) {
        String restore = "snapshot restore ~/open --set-aside --data-dir=~/data"
                + (walName.equals("wal") ? " --wal-dir=~/wal" : "");
        run(restore).succeeded();
        try (FileStore files = DiskFileStore.openExisting(root.resolve(walName));
                Wal log = Wal.open(files, new WalContext().entryLengthMax(1024))) {
            ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            int length = new AuthChangeRequestEncoder()
                    .wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder())
                    .change(AuthChange.ENABLE)
                    .limit();
            log.append(log.lastIndex() + 1, 9, StateMachine.COMMAND, entry, 0, length);
            log.flush();
            log.sync();
        }

        CommandRun refused = run(restore);
        assertEquals(1, refused.exitCode());
        assertTrue(refused.output().contains("--allow-auth-disabled"), refused.output());
        run(restore + " --allow-auth-disabled").succeeded();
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
