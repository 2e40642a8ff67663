package io.stele.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.machine.FeatureLevel;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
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

    private int restore(String snapshot, Path data) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.db"), snapshot, ISO_8859_1);
        return stele("snapshot", "restore", file.toString(), "--skip-hash-check", "--data-dir=" + data);
    }

    private static int stele(String... arguments) {
        return Main.run(arguments);
    }
}
