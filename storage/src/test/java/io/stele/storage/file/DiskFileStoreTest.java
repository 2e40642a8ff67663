package io.stele.storage.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskFileStoreTest extends FileStoreContract {
    @TempDir
    Path parent;

    @Override
    protected FileStore openStore() {
        return DiskFileStore.open(directory());
    }

    private Path directory() {
        return parent.resolve("some/data");
    }

    @Test
    void shouldCreatePrivateFiles() throws IOException {
        try (StoredFile file = DiskFileStore.open(parent.resolve("private")).create("a", 1)) {
            assertEquals("a", file.name());
        }
        assertEquals("rwx------", mode(parent.resolve("private")));
        assertEquals("rw-------", mode(parent.resolve("private/a")));
        assertEquals("rw-------", mode(parent.resolve("private/lock")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReserveWithZerosOnlyIfTheSystemCannotAllocate(boolean canAllocate) throws IOException {
        PageCacheControl system = new PageCacheControl() {
            @Override
            public boolean load(boolean mayWait) {
                return true;
            }

            @Override
            public boolean allocate(FileChannel channel, long position, long length) {
                assertEquals(List.of(0L, 32L << 20), List.of(position, length));
                return canAllocate; // leaves the file empty, so its length is what was written
            }
        };
        try (FileStore files = DiskFileStore.open(parent.resolve("other")).pageCache(system)) {
            files.reserve("a", 32 << 20);
        }
        assertEquals(canAllocate ? 0 : 32 << 20, Files.size(parent.resolve("other/a")));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void shouldRefuseASecondStoreInThisProcess() {
        StorageException failure = assertThrows(StorageException.class, this::openStore);
        assertEquals(StorageException.Kind.FOREIGN, failure.kind());
    }

    @Test
    void shouldRefuseASecondProcess() throws Exception {
        assertThrows(
                StorageException.class, this::openStore, "the failed attempt must not release the first store's lock");
        Program.Result result =
                Program.java(SecondProcess.class.getName()).run(directory().toString());
        String output = result.output();
        String line = "data directory " + directory() + " is in use by another process (pid "
                + ProcessHandle.current().pid() + ")";
        assertTrue(output.contains("FOREIGN " + line), output);
        assertEquals(70, result.exitCode(), output);
    }

    /** A transient storage error must not look like a missing file, or an empty file would replace the data. */
    @Test
    void shouldNotMistakeAnInaccessibleFileForAMissingOne() throws IOException {
        try (FileStore files = DiskFileStore.open(parent.resolve("odd"))) {
            Path pages = parent.resolve("odd/pages");
            Files.createSymbolicLink(pages, Path.of("pages")); // a symlink loop
            assertThrows(StorageException.class, () -> files.exists("pages"));
            assertThrows(StorageException.class, files::list);
            Files.delete(pages);
            assertFalse(files.exists("pages"));
        }
    }

    /** The first bytes of {@code /proc/self/mem} are unreadable, with the same error as a bad sector. */
    @Test
    void shouldReportUnreadableRanges() throws IOException {
        Path memory = Path.of("/proc/self/mem");
        assumeTrue(Files.isReadable(memory));
        try (FileChannel channel = FileChannel.open(memory)) {
            assertFalse(new DiskStoredFile("worn", memory, channel, channel, PageCacheControl.NONE, null)
                    .isReadable(0, 4096));
        }
        try (FileStore files = DiskFileStore.open(parent.resolve("sound"));
                StoredFile file = files.create("a", 200_000)) {
            assertTrue(file.isReadable(0, 200_000));
            assertTrue(file.isReadable(100_000, 4096));
        }
    }

    /** Tries to open the directory that the test holds. */
    static final class SecondProcess {
        public static void main(String[] args) throws IOException {
            try {
                DiskFileStore.open(Path.of(args[0])).close();
            } catch (StorageException e) {
                Files.writeString(Path.of("/dev/stdout"), e.kind() + " " + e.getMessage() + "\n");
                System.exit(70);
            }
        }
    }

    /**
     * The device under the file system is briefly full, so the kernel's write-back of a dirty page fails. The fsync for
     * that page must report the error, whatever was synced before. Needs root; the mounts are private to the second
     * process and end with it.
     */
    @Test
    @Tag("slow")
    void shouldNotLoseAWriteBackErrorWhileAFileGrows() throws Exception {
        Path pool = Files.createDirectory(parent.resolve("pool"));
        String mounts =
                "mount -t tmpfs -o size=24m pool $0 && truncate -s 20m $0/disk && mkfs.ext4 -qO ^has_journal $0/disk"
                        + " && mkdir $0/on && mount -o loop $0/disk $0/on && echo mounted && exec \"$@\"";
        Program.Result result = Program.java(ThinDisk.class.getName())
                .behind(List.of("sh", "-c", "exec unshare -m sh -c \"$@\"", "sh", mounts, pool.toString()))
                .run(pool.toString());
        String output = result.output();
        assumeTrue(output.startsWith("mounted"), output);
        assertEquals(0, result.exitCode(), output);
    }

    /** Grows a file while a page of it cannot be written. */
    static final class ThinDisk {
        public static void main(String[] args) throws Exception {
            Path pool = Path.of(args[0]);
            try (DiskFileStore store = DiskFileStore.open(pool.resolve("on/data"));
                    StoredFile file = store.create("a", 1 << 20);
                    MappedRegion region = file.map(0, 1 << 20)) {
                Program.of("sync").run("-f", pool.resolve("on").toString());
                Program.of("fallocate").run("-d", pool.resolve("disk").toString());
                Path rest = pool.resolve("rest");
                assertThrows(IOException.class, () -> Files.write(rest, new byte[24 << 20]));
                region.buffer().putLong(0, 42);
                Program.of("sync").run("-f", pool.resolve("on").toString());
                assertThrows(StorageException.class, () -> file.extend(2 << 20));
                Files.delete(rest);
                file.extend(2 << 20);
                assertThrows(StorageException.class, () -> region.sync(0, 4096));
            }
        }
    }

    @Test
    void shouldRefuseAFileInPlaceOfTheDirectory() throws IOException {
        Path file = Files.createFile(parent.resolve("file"));
        StorageException failure = assertThrows(StorageException.class, () -> DiskFileStore.open(file));
        assertEquals(StorageException.Kind.FOREIGN, failure.kind());
    }

    @Test
    void shouldNotMakeTheDirectoryWhenOnlyOpening() {
        Path missing = parent.resolve("missing");
        StorageException failure = assertThrows(StorageException.class, () -> DiskFileStore.openExisting(missing));
        assertEquals(StorageException.Kind.FOREIGN, failure.kind());
        assertFalse(Files.exists(missing));
    }

    @Test
    void shouldRemoveTheLeftoversOfAnInterruptedCreate() throws IOException {
        Path other = Files.createDirectory(parent.resolve("other"));
        Path leftover = Files.createFile(other.resolve("a.tmp"));
        try (DiskFileStore store = DiskFileStore.open(other)) {
            assertFalse(Files.exists(leftover));
            assertEquals(List.of(), store.list());
        }
    }

    @Test
    void shouldAllocateRealBlocks() throws Exception {
        try (DiskFileStore store = DiskFileStore.open(parent.resolve("blocks"));
                StoredFile file = store.create("a", 1 << 20)) {
            file.extend(2 << 20);
            // Counts the allocated 512-byte blocks: a sparse file would have none.
            String blocks = Program.of("stat")
                    .output("-c", "%b", parent.resolve("blocks/a").toString());
            assertTrue(Long.parseLong(blocks.trim()) * 512 >= 2 << 20, blocks);
        }
    }
}
