package io.stele.backup;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.protocol.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A backup directory in the file system, with the modes of {@link FileModes}. Constructing it does no I/O. */
public final class DirectoryStore implements BackupStore {
    /** Syncing in steps keeps a long file from delaying the WAL's fsync on the same disk. */
    private static final long UNSYNCED_BYTES_MAX = 8L * 1024 * 1024;

    private final Path root;
    private final DestinationGuard guard;

    private DirectoryStore(Path root, DestinationGuard guard) {
        this.root = root;
        this.guard = guard;
    }

    /** For the commands that read a backup. */
    public static DirectoryStore forReading(Path root) {
        return new DirectoryStore(root, null);
    }

    /** Where a member has last found its destination mounted; null if it has not used it. Does not touch it. */
    public static Path recordedMountPoint(Path root, Path dataDirectory) throws IOException {
        return forMember(root, dataDirectory).guard.recordedMountPoint();
    }

    /** For the member with this data directory. */
    public static DirectoryStore forMember(Path root, Path dataDirectory) {
        Path absolute = root.toAbsolutePath().normalize();
        return new DirectoryStore(absolute, new DestinationGuard(absolute, dataDirectory));
    }

    /**
     * A command has no record of the mount point. It asks after it has seen files, so an empty directory is suspect.
     */
    @Override
    public void checkPresent() throws IOException {
        try {
            if (guard != null) {
                guard.checkPresent();
            } else if (list("").isEmpty()) {
                throw new IOException(root + " has become empty; is it still mounted?");
            }
        } catch (NoSuchFileException e) {
            throw new IOException(IoFailures.describe(e) + "; is it still mounted?", e);
        }
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(directory))) {
            entries.forEach(entry -> names.add(entry.getFileName().toString()));
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        Path path = root.resolve(directory);
        try {
            FileModes.createDirectory(path);
        } catch (FileAlreadyExistsException e) {
            return; // another member created it
        }
        DurableFiles.syncParent(path);
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        return Channels.newInputStream(
                FileChannel.open(root.resolve(file), READ).position(position));
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        Path path = root.resolve(temporaryFile);
        guard.checkRoom();
        Files.deleteIfExists(path);
        return new FileOutput(path, FileChannel.open(FileModes.createFile(path), WRITE, LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public void delete(String path) throws IOException {
        try {
            Files.deleteIfExists(root.resolve(path));
        } catch (DirectoryNotEmptyException e) {
            // it holds a file that is not the backup's, or that another member has just written
        }
    }

    @Override
    public String describe(String path) {
        return root.resolve(path).toString();
    }

    private final class FileOutput implements Output {
        private final Path path;
        private final FileChannel channel;
        private long unsyncedBytes;

        FileOutput(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                unsyncedBytes += channel.write(bytes);
            }
            if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
                channel.force(false);
                unsyncedBytes = 0;
                guard.checkRoom();
            }
        }

        @Override
        public void publish(String file) throws IOException {
            channel.force(false);
            channel.close();
            DurableFiles.rename(path, root.resolve(file));
        }

        @Override
        public void discard() throws IOException {
            try (channel) {
                Files.deleteIfExists(path);
            }
        }
    }
}
