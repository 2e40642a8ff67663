package io.stele.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.state.SpaceGuard;
import io.stele.storage.file.BallastedFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.WatchedFileStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalDirectoryTest {
    private static final String SEGMENT = "wal-1.log";

    @TempDir
    Path root;

    private FileStore open(String data, String wal) {
        return WalDirectory.attach(
                DataDirectory.open(root.resolve(data)), root.resolve(data), wal == null ? null : root.resolve(wal), 0);
    }

    private void create(String data, String wal) {
        try (FileStore files = open(data, wal)) {
            files.create("superblock", 0).close();
            files.create(SEGMENT, 0).close();
        }
    }

    private void assertOpens(String data, String wal) {
        try (FileStore files = open(data, wal)) {
            assertTrue(files.exists(SEGMENT)
                    && files.list().contains(SEGMENT)
                    && files.list().contains("superblock"));
        }
    }

    private void assertRefused(String data, String wal, String cause) {
        String message =
                assertThrows(StorageException.class, () -> open(data, wal)).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldKeepTheWalApartAndFindItWithoutTheFlag() throws IOException {
        create("d", "w");
        assertTrue(Files.exists(root.resolve("w/" + SEGMENT)));
        assertFalse(Files.exists(root.resolve("d/" + SEGMENT)));
        assertOpens("d", null);
        Files.move(root.resolve("w"), root.resolve("d/wal"));
        assertOpens("d", "d/wal");
        assertOpens("d", null);
    }

    @Test
    void shouldRefuseAMissingOrForeignWal() {
        create("d", "w");
        create("other", "other-w");
        assertRefused("d", "unmounted", "is not in");
        assertRefused("d", "other-w", "is not in");
        assertRefused("d", "d", "is not in");
        assertRefused("emptied", "w", "another data directory");
        assertOpens("d", "w");
    }

    @Test
    void shouldLeaveAnExistingWalUntilTheOperatorMovesIt() throws IOException {
        create("d", null);
        assertOpens("d", "w");
        Files.copy(
                root.resolve("d/" + SEGMENT),
                Files.createDirectory(root.resolve("w")).resolve(SEGMENT));
        assertRefused("d", "w", "both");
        Files.delete(root.resolve("d/" + SEGMENT));
        assertOpens("d", "w");
        Files.move(root.resolve("w/" + SEGMENT), root.resolve("d/" + SEGMENT));
        assertOpens("d", null);
        assertFalse(Files.exists(root.resolve("d/" + WalDirectory.LINK)));
    }

    @Test
    void shouldMoveARestoredWal() throws IOException {
        create("d", null);
        WalDirectory.moveTo(root.resolve("w"), root.resolve("d"));
        assertFalse(Files.exists(root.resolve("d/" + SEGMENT)));
        assertOpens("d", "w");
        assertThrows(StorageException.class, () -> WalDirectory.requireUnused(root.resolve("w")));
    }

    @Test
    void shouldReportTheVolumeThatIsLow() {
        assertEquals(900, new SplitFileStore(volume(900), volume(100), 100).freeBytes());
        assertEquals(99, new SplitFileStore(volume(900), volume(99), 100).freeBytes());
        assertEquals(5, new SplitFileStore(volume(5), volume(99), 100).freeBytes());
    }

    /** The history budget follows from this figure, and a low volume of the WAL must cost no history. */
    @Test
    void shouldReportTheDataVolumeApart() {
        FileStore watched = new WatchedFileStore(new SplitFileStore(volume(900), volume(99), 100), name -> false);
        SpaceGuard space =
                new SpaceGuard(new BallastedFileStore(watched, 0), 10, false, (isFull, bytes) -> {}, isShort -> false);
        assertEquals(99, space.freeBytes());
        assertEquals(900, space.dataFreeBytes());
    }

    private static FileStore volume(long freeBytes) {
        return (FileStore) Proxy.newProxyInstance(
                FileStore.class.getClassLoader(),
                new Class<?>[] {FileStore.class},
                (proxy, method, arguments) -> freeBytes);
    }
}
