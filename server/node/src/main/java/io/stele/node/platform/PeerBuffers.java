package io.stele.node.platform;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.protocol.DirectoryTree;
import io.stele.protocol.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Locates the peer transport's buffers: in shared memory if it has space, else in the data directory. Their name
 * derives from the locked data directory, so nodes on one machine never collide.
 *
 * <p>A killed process leaks its buffers, dozens of megabytes of memory. Each process therefore locks a file beside its
 * buffers. The next process to start, on any data directory, deletes the buffers whose lock it can take.
 *
 * <pre>
 *   /dev/shm/stele-data-1a2b3c4d              the buffers
 *   /dev/shm/stele-data-1a2b3c4d.4711.lock    locked by process 4711 while it runs
 * </pre>
 *
 * <p>The lock shows liveness, because process IDs are not unique across containers. The ID is in the name so that a
 * process can skip its own file: closing a file releases all of the process's locks on it.
 */
public final class PeerBuffers implements AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final long FREE_BYTES_MIN = 256L * 1024 * 1024;
    private static final int TRIES_MAX = 1_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Pattern LOCK_NAME = Pattern.compile("(stele-.*-[0-9a-f]+)\\.([0-9]+)\\.lock");

    private final Path directory;

    /** Null if the buffers are in the data directory, which needs no further lock. */
    private final Path lockFile;

    private final FileChannel lockChannel;

    private PeerBuffers(Path directory, Path lockFile, FileChannel lockChannel) {
        this.directory = directory;
        this.lockFile = lockFile;
        this.lockChannel = lockChannel;
    }

    /** Chooses the location of the buffers, and deletes those of dead processes. */
    public static PeerBuffers open(Path dataDirectory) {
        return open(dataDirectory, SHARED_MEMORY, ProcessHandle.current().pid());
    }

    public static PeerBuffers open(Path dataDirectory, Path sharedMemory, long pid) {
        if (hasFreeSpace(sharedMemory)) {
            try {
                sweep(sharedMemory, "stele-", pid);
                String name = "stele-" + name(dataDirectory);
                Path lockFile = sharedMemory.resolve(name + "." + pid + ".lock");
                for (int i = 0; i < TRIES_MAX; i++) {
                    // Delete the previous run's buffers first, or another process could delete them while they are in
                    // use. The lock counts only if its file still exists: another process may have locked and deleted
                    // it.
                    if (sweep(sharedMemory, name + ".", pid)) {
                        FileChannel channel = FileChannel.open(
                                lockFile, Set.of(CREATE, WRITE, NOFOLLOW_LINKS), PrivateFiles.fileMode(lockFile));
                        if (channel.tryLock() != null && Files.exists(lockFile)) {
                            return new PeerBuffers(sharedMemory.resolve(name), lockFile, channel);
                        }
                        channel.close();
                    }
                    LockSupport.parkNanos(RETRY_NS);
                }
            } catch (IOException | OverlappingFileLockException e) {
                // fall back to the data directory
            }
        }
        return openOnDisk(dataDirectory);
    }

    public static PeerBuffers openOnDisk(Path dataDirectory) {
        return new PeerBuffers(onDisk(dataDirectory), null, null);
    }

    public static Path onDisk(Path dataDirectory) {
        return dataDirectory.resolve("network");
    }

    public Path directory() {
        return directory;
    }

    public boolean inMemory() {
        return lockFile != null;
    }

    public static boolean isSharedMemoryFull() {
        File directory = SHARED_MEMORY.toFile();
        return directory.getTotalSpace() > 0 && directory.getUsableSpace() == 0;
    }

    private static boolean hasFreeSpace(Path sharedMemory) {
        return Files.isWritable(sharedMemory) && sharedMemory.toFile().getUsableSpace() >= FREE_BYTES_MIN;
    }

    /** The last path element for readability, and a hash of the path for uniqueness. */
    private static String name(Path dataDirectory) {
        Path absolute = dataDirectory.toAbsolutePath().normalize();
        CRC32 crc = new CRC32();
        crc.update(absolute.toString().getBytes(StandardCharsets.UTF_8));
        Path last = absolute.getFileName();
        String readable = last == null ? "" : last.toString().replaceAll("[^A-Za-z0-9.-]", "_");
        return readable + "-" + Long.toHexString(crc.getValue());
    }

    /** Deletes dead processes' buffers with this prefix; returns whether no other process has any left. */
    private static boolean sweep(Path sharedMemory, String prefix, long pid) throws IOException {
        boolean isClean = true;
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(sharedMemory, prefix + "*.lock")) {
            for (Path lock : locks) {
                Matcher name = LOCK_NAME.matcher(lock.getFileName().toString());
                if (name.matches() && !name.group(2).equals(Long.toString(pid))) {
                    isClean &= sweep(lock, sharedMemory.resolve(name.group(1)));
                }
            }
        }
        return isClean;
    }

    /** Deletes the buffers and then the lock file, unless the lock is held or belongs to another user. */
    private static boolean sweep(Path lock, Path buffers) {
        try (FileChannel channel = FileChannel.open(lock, WRITE, NOFOLLOW_LINKS);
                FileLock held = channel.tryLock()) {
            if (held == null) {
                return false;
            }
            DirectoryTree.delete(buffers);
            Files.delete(lock);
            return true;
        } catch (IOException | OverlappingFileLockException e) {
            return !Files.exists(lock); // another user's, or just deleted by another process
        }
    }

    /** Releases the lock. The transport has already deleted the buffers. */
    @Override
    public void close() {
        if (lockFile == null) {
            return;
        }
        try (lockChannel) {
            Files.deleteIfExists(lockFile);
        } catch (IOException e) {
            // the next process to start deletes it
        }
    }
}
