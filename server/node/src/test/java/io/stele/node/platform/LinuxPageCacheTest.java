package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.MappedRegion;
import io.stele.storage.file.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import org.agrona.BufferUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class LinuxPageCacheTest {
    @TempDir
    private Path directory;

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void shouldEvictAFileBehindItsReader() throws IOException, InterruptedException {
        assumeTrue(List.of("ext4", "xfs").contains(Files.getFileStore(directory).type()), "needs a disk's page cache");
        assertTrue(LinuxPageCache.INSTANCE.load(true));
        int length = 8 << 20;
        Path file = Files.write(directory.resolve("snapshot"), new byte[length]);
        CountDownLatch polls = new CountDownLatch(2); // the second follows the eviction
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(false);
            EvictionBehind eviction = new EvictionBehind(file, () -> {
                polls.countDown();
                return length;
            });
            try (eviction) {
                polls.await();
            }

            assertFalse(channel.map(FileChannel.MapMode.READ_ONLY, 0, length).isLoaded());
        }
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void shouldWriteNoZerosToAShortFileThatWillGrow() {
        assertTrue(LinuxPageCache.INSTANCE.load(true));
        try (DiskFileStore files = DiskFileStore.open(directory).pageCache(LinuxPageCache.INSTANCE);
                StoredFile file = files.create("incoming", 4096)) {
            file.expectRandomReads();
            assertEquals(4096, file.reserve(8192));
            file.expectGrowth();
            assertEquals(0, file.reserve(1 << 20));
            assertEquals(1 << 20, file.length());
        }
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void shouldReportAWriteBackThatFailsButNotOneThatIsRefused() throws IOException {
        assertTrue(LinuxPageCache.INSTANCE.load(true));
        FileChannel channel = FileChannel.open(Files.write(directory.resolve("pages"), new byte[8192]));
        try (channel) {
            LinuxPageCache.INSTANCE.startWriteBack(channel, 0, 8192);
            LinuxPageCache.INSTANCE.startWriteBack(channel, -1, 8192); // EINVAL
        }
        IOException failure =
                assertThrows(IOException.class, () -> LinuxPageCache.INSTANCE.startWriteBack(channel, 0, 8192));
        assertEquals("sync_file_range failed with errno 9", failure.getMessage());
    }

    @Test
    void shouldReadUnsyncedBytesOfARenamedFileDirectly() {
        byte[] bytes = new byte[4 * StoredFile.DIRECT_ALIGNMENT];
        new SplittableRandom(1).nextBytes(bytes);
        ByteBuffer target = BufferUtil.allocateDirectAligned(bytes.length, StoredFile.DIRECT_ALIGNMENT);
        try (DiskFileStore files = DiskFileStore.open(directory).pageCache(LinuxPageCache.INSTANCE)) {
            StoredFile file = files.create("incoming", 4096);
            try (file) {
                file.reserve(32 << 20);
                file.expectRandomReads();
                files.rename("incoming", "installed");
                files.create("incoming", 1 << 20).close();
                file.write(bytes.length, ByteBuffer.wrap(bytes));

                assertTrue(file.loadDirect(bytes.length, target));

                assertEquals(ByteBuffer.wrap(bytes), target.clear());
                assertFalse(file.loadDirect(file.length() - StoredFile.DIRECT_ALIGNMENT, target.clear()));
            }
            assertFalse(file.loadDirect(0, target.clear()));
        }
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void shouldTellTheKernelThatAMappingIsReadAtRandom() throws IOException {
        try (DiskFileStore files = DiskFileStore.open(directory).pageCache(LinuxPageCache.INSTANCE);
                StoredFile file = files.create("large", 4096)) {
            file.reserve(32 << 20);
            file.expectRandomReads();
            try (MappedRegion region = file.map(0, 1 << 20)) {
                file.prefetch(0, 1 << 20);
                assertEquals(0, region.buffer().getLong(0));
                String flags = Files.readAllLines(Path.of("/proc/self/smaps")).stream()
                        .dropWhile(line -> !line.endsWith(directory.getFileName() + "/large"))
                        .filter(line -> line.startsWith("VmFlags:"))
                        .findFirst()
                        .orElseThrow();
                assertTrue(List.of(flags.split(" ")).contains("rr"), flags);
            }
        }
    }
}
