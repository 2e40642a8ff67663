package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.server.config.ServerOptions;
import io.stele.server.directory.EtcdRestore;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A restore job for etcd has run on a member's directories. */
@Tag("slow")
final class EtcdRestoreJobTest {
    private static final String ETCD_WAL = "0000000000000000-0000000000000000.wal";

    private Path snapshot;
    private Path data;
    private Path wal;

    @BeforeEach
    void createMember(@TempDir Path root) throws IOException {
        snapshot = root.resolve("etcd.db");
        data = root.resolve("my data");
        wal = root.resolve("wal");
        try (InputStream in = new GZIPInputStream(NewerEtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.db.gz"))) {
            Files.copy(in, snapshot);
        }
        assertEquals(0, restore(snapshot));
        Files.setLastModifiedTime(data.resolve("lock"), FileTime.fromMillis(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member/snap/db", "snap/db", "db"})
    void shouldNameACommandThatImportsTheRestoreAndKeepsTheOlderData(String place) throws IOException {
        Files.createDirectories(data.resolve(place).getParent());
        Files.copy(snapshot, data.resolve(place));
        Files.createFile(wal.resolve(ETCD_WAL));
        Files.createFile(data.resolve("notes.txt"));
        byte[] older = Files.readAllBytes(data.resolve("superblock"));

        String command = refusal().replaceAll(".*run 'stele ([^']*)'.*", "$1");
        assertTrue(command.contains("--initial-cluster m1=http://a:1,m2=http://b:1"), command);
        assertEquals(
                0,
                Main.run(Arrays.stream(command.split("(?<!\\\\) "))
                        .map(word -> word.replace("\\", ""))
                        .toArray(String[]::new)));

        EtcdRestore.refuse(config());
        assertEquals(0, Main.run(new String[] {"check", data.toString()}));
        assertTrue(Arrays.equals(older, Files.readAllBytes(data.resolve("before-restore-1/superblock"))));
        assertFalse(Arrays.equals(older, Files.readAllBytes(data.resolve("superblock"))));
        assertTrue(Files.exists(wal.resolve("before-restore-1/owner")) && Files.exists(data.resolve("notes.txt")));
    }

    @Test
    void shouldRefuseANewWalOfEtcdButNotOneFromBeforeTheLastStart() throws IOException {
        Files.createFile(wal.resolve(ETCD_WAL));
        assertTrue(refusal().startsWith(wal + " is a restore for etcd"));

        Files.setLastModifiedTime(data.resolve("lock"), FileTime.fromMillis(System.currentTimeMillis() + 60_000));
        EtcdRestore.refuse(config());
    }

    @Test
    void shouldStartBesideASavedSnapshot() throws IOException {
        Files.copy(snapshot, data.resolve("backup.db"));
        Files.writeString(data.resolve("db"), "not a database");
        EtcdRestore.refuse(config());
    }

    @Test
    void shouldLeaveTheOlderDataInPlaceIfTheRestoreFails() throws IOException {
        byte[] bytes = Files.readAllBytes(snapshot);
        String text = new String(bytes, ISO_8859_1);
        Files.writeString(snapshot, text.replace("authUsers", "authUserz"), ISO_8859_1);

        assertEquals(1, restore(snapshot));
        assertFalse(Files.exists(data.resolve("before-restore-1")));
        assertEquals(0, Main.run(new String[] {"check", data.toString()}));
    }

    private int restore(Path file) {
        return Main.run(new String[] {
            "snapshot",
            "restore",
            file.toString(),
            "--skip-hash-check",
            "--set-aside",
            "--data-dir=" + data,
            "--wal-dir=" + wal
        });
    }

    private String refusal() {
        return assertThrows(StorageException.class, () -> EtcdRestore.refuse(config()))
                .getMessage();
    }

    private ServerConfig config() {
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .parseArgs(
                        "--data-dir=" + data,
                        "--wal-dir=" + wal,
                        "--name=m1",
                        "--listen-peer-urls=http://127.0.0.1:1",
                        "--initial-advertise-peer-urls=http://a:1",
                        "--initial-cluster=m1=http://a:1,m2=http://b:1");
        return options.toConfig();
    }
}
