package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.harness.Program;
import io.stele.machine.FeatureLevel;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdSnapshotRestoreTest {
    @TempDir
    Path directory;

    @Test
    void shouldRestoreFromTheCommandLineOrLeaveNothing() throws IOException {
        String original;
        try (InputStream in = new GZIPInputStream(NewerEtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.db.gz"))) {
            original = new String(in.readAllBytes(), ISO_8859_1);
        }
        Path good = directory.resolve("good");
        assertEquals(0, restore(original, good));
        assertEquals(0, stele("check", good.toString()));

        assertTrue(original.contains("authUsers"));
        Path bad = directory.resolve("bad");
        // Noticed only after the keys have been copied.
        assertEquals(1, restore(original.replace("authUsers", "authUserz"), bad));
        assertFalse(Files.exists(bad));
    }

    @Test
    void shouldRaiseTheFeatureLevelForAValueOver8MiB() throws Exception {
        Path file = Files.write(directory.resolve("long.db"), NewerEtcdSnapshotTest.withValueOf(9 << 20));
        Path data = directory.resolve("data");
        assertEquals(0, stele("snapshot", "restore", file.toString(), "--data-dir=" + data));
        assertEquals(0, stele("check", data.toString()));
        try (DiskFileStore files = DiskFileStore.open(data)) {
            assertEquals(FeatureLevel.AUTH, Superblock.featureLevel(files));
        }
    }

    /** etcd's guide to disaster recovery restores all members in one working directory. */
    @Test
    @Tag("slow")
    void shouldRestoreEachNamedMemberIntoItsOwnDirectory() throws Exception {
        Files.write(directory.resolve("etcd.db"), NewerEtcdSnapshotTest.withValueOf(1 << 20));
        for (String n : List.of("1", "2")) {
            Program.stele()
                    .in(directory)
                    .output(
                            "snapshot",
                            "restore",
                            "etcd.db",
                            "--name=m" + n,
                            "--initial-cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380",
                            "--initial-advertise-peer-urls=http://127.0.0." + n + ":2380");
            assertTrue(Files.exists(directory.resolve("m" + n + ".stele/superblock")));
        }
        assertFalse(Files.exists(directory.resolve("stele.data")));
    }

    private int restore(String snapshot, Path data) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.db"), snapshot, ISO_8859_1);
        return stele("snapshot", "restore", file.toString(), "--skip-hash-check", "--data-dir=" + data);
    }

    private static int stele(String... arguments) {
        return Main.run(arguments);
    }
}
