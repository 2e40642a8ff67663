package io.stele.storage.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.storage.file.StorageException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A data directory on a real disk, locked by one process at a time.
 *
 * <p>Beyond the interface's contract: the directory is created with mode 0700 and files with 0600; a second process
 * that opens the directory is refused ({@link Kind#FOREIGN}); {@link #create} is atomic, because the file is filled
 * under a temporary name, synced, and renamed. Left-over temporary files are removed when the directory is opened.
 *
 * <p>Files are filled with zeros in writes of 16 KiB: a file filled in larger ones sits in the page cache in large
 * folios, and the kernel then writes a whole folio back for each small store through a mapping. Threads that call into
 * this store must not be interrupted: the JDK closes a file channel under an interrupted thread.
 */
public final class DiskFileStore implements FileStore {
    private static final String LOCK_NAME = "lock";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    private static final String DIRECTORY_MODE = "rwx------";
    private static final String FILE_MODE = "rw-------";
    private static final int LOCK_TEXT_MAX = 32;

    private static final System.Logger LOG = System.getLogger(DiskFileStore.class.getName());

    /**
     * Directories that this process has locked. A second open must not touch the lock file, because closing any
     * descriptor of a file releases all of the process's locks on it.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Path held;
    private volatile FileChannel lockChannel;
    /** The inode of the locked file; null if it is unknown. */
    private Object lockKey;

    private final DiskFailures failures = new DiskFailures(new OwnVolume());

    private volatile PageCacheControl cache = PageCacheControl.NONE;

    private DiskFileStore(Path directory, Path held, FileChannel lockChannel) {
        this.directory = directory;
        this.held = held;
        this.lockChannel = lockChannel;
        lockKey = findLockKey();
    }

    /** Opens a data directory, creating it and its parents if necessary. */
    public static DiskFileStore open(Path directory) {
        createDirectory(directory);
        return openExisting(directory);
    }

    private static void createDirectory(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory, mode(directory, DIRECTORY_MODE));
                Path parent = directory.toAbsolutePath().getParent();
                if (parent != null) {
                    syncDirectory(parent);
                }
            }
        } catch (FileAlreadyExistsException e) {
            throw new StorageException(Kind.FOREIGN, directory + " is not a directory", e);
        } catch (IOException e) {
            throw new StorageException(
                    Kind.FOREIGN,
                    DiskFailures.io("cannot create the data directory " + directory, e)
                            .getMessage(),
                    e);
        }
    }

    /** Sets the page cache control for files that are opened from now on. */
    public DiskFileStore pageCache(PageCacheControl control) {
        cache = control;
        return this;
    }

    /** Whether a directory entry is the store's lock file or one of its temporary files. */
    public static boolean isOwn(String name) {
        return name.equals(LOCK_NAME) || name.endsWith(TEMPORARY_SUFFIX);
    }

    /** Whether a directory entry was created by the file system at its mount point. */
    public static boolean isFileSystems(String name) {
        return name.equals("lost+found");
    }

    /** Opens a data directory that must exist. */
    public static DiskFileStore openExisting(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new StorageException(Kind.FOREIGN, directory + " is not a directory");
        }
        DiskFileStore store = hold(directory);
        try {
            store.removeTemporaryFiles();
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** For reading a directory that a member may be using, so only checksummed content can be believed. */
    public static DiskFileStore openUnlocked(Path directory) {
        return new DiskFileStore(directory, directory, null);
    }

    private static DiskFileStore hold(Path directory) {
        Path held;
        try {
            held = directory.toRealPath();
        } catch (AccessDeniedException e) {
            held = directory.toAbsolutePath(); // reached through a descriptor, below a directory that is closed
        } catch (IOException e) {
            throw DiskFailures.io("cannot access " + directory, e);
        }
        if (!HELD.add(held)) {
            throw new StorageException(
                    Kind.FOREIGN, "data directory " + directory + " is already open in this process");
        }
        try {
            return new DiskFileStore(directory, held, lock(directory));
        } catch (RuntimeException e) {
            HELD.remove(held);
            throw e;
        }
    }

    private static FileChannel lock(Path directory) {
        Path file = directory.resolve(LOCK_NAME);
        FileChannel channel = null;
        try {
            channel = FileChannel.open(file, Set.of(CREATE, READ, WRITE, NOFOLLOW_LINKS), mode(directory, FILE_MODE));
            FileLock lock = channel.tryLock();
            if (lock == null) {
                String holder = holder(channel);
                channel.close();
                throw new StorageException(
                        Kind.FOREIGN, "data directory " + directory + " is in use by another process" + holder);
            }
            writeHolderPid(channel);
            return channel;
        } catch (OverlappingFileLockException e) {
            closeQuietly(channel, e);
            throw new StorageException(
                    Kind.FOREIGN, "data directory " + directory + " is already open in this process", e);
        } catch (IOException e) {
            closeQuietly(channel, e);
            if (Files.isSymbolicLink(file)) {
                throw new StorageException(Kind.IO, file + " is a symbolic link; delete it", e);
            }
            throw DiskFailures.io("cannot lock the data directory " + directory, e);
        }
    }

    /**
     * Writes the process ID for operators. Overwrites in place, because truncating could lose the block on a full disk.
     */
    private static void writeHolderPid(FileChannel channel) {
        try {
            channel.write(holderText(), 0);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot write the process id to the lock file", e);
        }
    }

    private static ByteBuffer holderText() {
        String pid = ProcessHandle.current().pid() + " ".repeat(LOCK_TEXT_MAX);
        return ByteBuffer.wrap((pid.substring(0, LOCK_TEXT_MAX - 1) + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(LOCK_TEXT_MAX);
        channel.read(text, 0);
        String pid = new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).trim();
        return pid.isEmpty() ? "" : " (pid " + pid + ")";
    }

    @Override
    public StoredFile create(String name, long length) {
        return create(name, file -> file.extend(length));
    }

    @Override
    public void reserve(String name, long length) {
        create(name, file -> file.allocate(length)).close();
    }

    StoredFile create(String name, Consumer<DiskStoredFile> fill) {
        if (exists(name)) {
            throw new StorageException(Kind.IO, "file exists already: " + path(name));
        }
        Path temporary = directory.resolve(name + TEMPORARY_SUFFIX);
        DiskStoredFile file = null;
        try {
            FileChannel.open(temporary, Set.of(CREATE_NEW, WRITE), mode(directory, FILE_MODE))
                    .close();
            file = open(name, temporary);
            fill.accept(file);
            Files.move(temporary, path(name), StandardCopyOption.ATOMIC_MOVE);
            syncNames();
            return file;
        } catch (IOException e) {
            StorageException failure = failures.ofAllocation("cannot create " + path(name), 0, e);
            discard(temporary, file, failure);
            throw failure;
        } catch (StorageException e) {
            discard(temporary, file, e);
            throw e;
        }
    }

    private static void discard(Path temporary, DiskStoredFile file, Exception cause) {
        closeQuietly(file, cause);
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    @Override
    public StoredFile open(String name) {
        Path path = path(name);
        try {
            return open(name, path);
        } catch (IOException e) {
            throw DiskFailures.io("cannot open " + path, e);
        }
    }

    private DiskStoredFile open(String name, Path at) throws IOException {
        FileChannel channel = FileChannel.open(at, READ, WRITE);
        try {
            return new DiskStoredFile(name, path(name), channel, FileChannel.open(at, READ, WRITE), cache, failures);
        } catch (IOException e) {
            closeQuietly(channel, e);
            throw e;
        }
    }

    @Override
    public boolean exists(String name) {
        return attributes(path(name)) != null;
    }

    /** Returns null only if the file does not exist. Other errors throw, so that the caller does not recreate it. */
    private static BasicFileAttributes attributes(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw DiskFailures.io("cannot access " + path, e);
        }
    }

    @Override
    public void rename(String from, String to) {
        try {
            Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw failures.ofOverwrite("cannot rename " + path(from) + " to " + to, 0, e);
        }
        syncNames();
    }

    private void syncNames() {
        try {
            syncDirectory(directory);
        } catch (IOException e) {
            throw DiskFailures.io("cannot fsync " + directory, e);
        }
    }

    @Override
    public void delete(String name) {
        try {
            Files.delete(path(name));
            syncDirectory(directory);
        } catch (IOException e) {
            throw DiskFailures.io("cannot delete " + path(name), e);
        }
    }

    @Override
    public List<String> list() {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                BasicFileAttributes found = isOwn(name) ? null : attributes(entry);
                if (found != null && found.isRegularFile()) {
                    names.add(name);
                }
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot list " + directory, e);
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public long freeBytes() {
        long free = directory.toFile().getUsableSpace();
        try {
            if (free == 0) { // also the result of a failure, which this call reports
                Files.readAttributes(directory, BasicFileAttributes.class);
            }
            return free;
        } catch (IOException e) {
            throw DiskFailures.io("cannot read the free space of " + directory, e);
        }
    }

    /** Windows cannot delete a file that is mapped, and another descriptor would keep this store from replacing it. */
    @Override
    public HeldFile hold(String name) {
        return isPosix(directory) ? new DiskHeldFile(this, path(name)) : HeldFile.ALWAYS_NAMED;
    }

    @Override
    public synchronized void reclaim(boolean mayCreate) {
        if (attributes(directory) == null) {
            if (!mayCreate) {
                throw new StorageException(Kind.IO, "the directory " + directory + " does not exist");
            }
            createDirectory(Files.isSymbolicLink(directory) ? held : directory);
        }
        BasicFileAttributes found = attributes(directory.resolve(LOCK_NAME));
        if (found == null || (lockKey != null && !lockKey.equals(found.fileKey()))) {
            FileChannel former = lockChannel;
            lockChannel = lock(directory);
            lockKey = findLockKey();
            unlock(former);
        }
        removeTemporaryFiles();
    }

    private Object findLockKey() {
        try {
            return DiskHeldFile.keyOf(directory.resolve(LOCK_NAME));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot read the inode number of the lock file", e);
            return null;
        }
    }

    private void unlock(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw DiskFailures.io("cannot unlock " + directory, e);
        }
    }

    /** Releases the directory lock. Files that are still open stay usable. */
    @Override
    public void close() {
        if (lockChannel == null || !lockChannel.isOpen()) {
            return;
        }
        try {
            unlock(lockChannel);
        } finally {
            HELD.remove(held);
        }
    }

    private void removeTemporaryFiles() {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "*" + TEMPORARY_SUFFIX)) {
            for (Path entry : entries) {
                Files.delete(entry);
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot remove temporary files from " + directory, e);
        }
    }

    private Path path(String name) {
        if (!FileNames.valid(name) || name.equals(LOCK_NAME) || name.endsWith(TEMPORARY_SUFFIX)) {
            throw new IllegalArgumentException("not a name for a stored file: " + name);
        }
        return directory.resolve(name);
    }

    /** False on Windows, which has no file modes, cannot open a directory, and cannot shorten a mapped file. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static void syncDirectory(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    private static void closeQuietly(AutoCloseable closeable, Exception cause) {
        if (closeable != null) {
            try {
                closeable.close();
            } catch (Exception e) {
                cause.addSuppressed(e);
            }
        }
    }

    /** Examines the volume after a failure. */
    private final class OwnVolume implements DiskFailures.Volume {
        @Override
        public long writableBytes() throws IOException {
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
            return directory.toFile().getUsableSpace();
        }

        /** Opens the directory, so it also fails for lack of file descriptors. */
        @Override
        public void overwrite() throws IOException {
            lockChannel.write(holderText(), 0);
            lockChannel.force(false);
            syncDirectory(directory);
        }
    }
}
