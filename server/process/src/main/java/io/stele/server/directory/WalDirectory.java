package io.stele.server.directory;

import io.stele.node.platform.LinuxPageCache;
import io.stele.server.config.EtcdData;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pairs a data directory with its {@code --wal-dir}. A member that started with a missing or foreign WAL would forget
 * or invent acknowledged writes, so both directories hold the same random ID. The data directory also holds the path.
 */
public final class WalDirectory {
    /** In the data directory: the ID, then the path. */
    static final String LINK = "separate-wal";

    /** In the WAL directory: the ID. */
    static final String OWNER = "owner";

    private static final Logger LOG = LoggerFactory.getLogger(WalDirectory.class);

    private WalDirectory() {}

    /**
     * All files of the member whose data directory is open as {@code data}. Closes that if it fails.
     *
     * @param wanted null for the WAL directory that the data directory names, if any
     * @param walLowBytes the free space of the WAL's volume below which it is reported as the member's free space
     */
    public static FileStore attach(DiskFileStore data, Path dataDirectory, Path wanted, long walLowBytes) {
        try {
            Path directory = pair(data, dataDirectory, wanted);
            return directory == null
                    ? data
                    : new SplitFileStore(
                            data,
                            DiskFileStore.openExisting(directory).pageCache(LinuxPageCache.INSTANCE),
                            walLowBytes);
        } catch (IOException e) {
            CloseHelper.quietClose(data);
            throw new StorageException(Kind.FOREIGN, "cannot use the WAL directory of " + dataDirectory + ": " + e, e);
        } catch (RuntimeException e) {
            CloseHelper.quietClose(data);
            throw e;
        }
    }

    /** The WAL directory that a data directory names; null if it names none. */
    public static Path recordedIn(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(LINK);
        List<String> link = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return link.size() == 2 ? Path.of(link.get(1)) : null;
    }

    /**
     * The directory with the WAL of a data directory, also if either was set aside. That is the data directory itself
     * if no other is paired with it. {@code wanted} may be null.
     */
    public static Path find(Path dataDirectory, Path wanted) throws IOException {
        Path recorded = recordedIn(dataDirectory);
        if (recorded == null || holdsWal(dataDirectory)) {
            return dataDirectory;
        }
        String id = Files.readAllLines(dataDirectory.resolve(LINK)).get(0);
        Path home = wanted == null ? recorded : wanted;
        for (Path directory :
                Stream.concat(Stream.of(home), SetAside.in(home).stream()).toList()) {
            if (isOwner(directory, id)) {
                return directory;
            }
        }
        return dataDirectory;
    }

    /** Throws if a new member cannot use the directory. */
    public static void requireUnused(Path directory) throws IOException {
        if (holdsWal(directory) || EtcdData.isWal(directory)) {
            throw new StorageException(Kind.FOREIGN, "--wal-dir " + directory + " already holds a WAL");
        }
    }

    /** Moves the WAL out of a data directory that has just been restored. */
    public static void moveTo(Path directory, Path dataDirectory) throws IOException {
        moveTo(directory, directory, dataDirectory);
    }

    /** Likewise. The member will find the directory as {@code recorded}. */
    public static void moveTo(Path directory, Path recorded, Path dataDirectory) throws IOException {
        if (Files.exists(directory) && Files.isSameFile(directory, dataDirectory)) {
            return;
        }
        try (DiskFileStore data = DiskFileStore.openExisting(dataDirectory);
                DiskFileStore wal = DataDirectory.open(directory)) {
            List<String> names =
                    data.list().stream().filter(SplitFileStore::isWal).toList();
            for (String name : names) {
                Files.copy(dataDirectory.resolve(name), directory.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
                try (FileChannel copy = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
                    copy.force(true);
                }
            }
            link(data, dataDirectory, wal, directory, recorded.toAbsolutePath());
            names.forEach(data::delete);
        }
    }

    /** Null if the WAL is in the data directory. */
    private static Path pair(DiskFileStore data, Path dataDirectory, Path wanted) throws IOException {
        List<String> link = data.exists(LINK) ? Files.readAllLines(dataDirectory.resolve(LINK)) : null;
        if (link != null && link.size() != 2) {
            throw new StorageException(Kind.FOREIGN, dataDirectory.resolve(LINK) + " must hold an ID and a path");
        }
        Path directory = wanted != null ? wanted.toAbsolutePath() : link == null ? null : Path.of(link.get(1));
        boolean isSame = directory == null || (Files.exists(directory) && Files.isSameFile(directory, dataDirectory));
        if (holdsWal(dataDirectory)) {
            if (!isSame) {
                keepInDataDirectory(dataDirectory, directory);
            }
            if (link != null) {
                data.delete(LINK);
            }
            return null;
        }
        boolean isMember = data.exists(Superblock.NAME);
        if (isMember && link != null) {
            requireOwner(directory, link.get(0), dataDirectory);
            if (!directory.toString().equals(link.get(1))) {
                write(data, dataDirectory, LINK, link.get(0) + "\n" + directory + "\n");
            }
            return directory;
        }
        if (isSame) {
            if (link != null) {
                data.delete(LINK); // left by an interrupted first start
            }
            return null;
        }
        if (holdsWal(directory) && (!isMember || Files.exists(directory.resolve(OWNER)))) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "--wal-dir " + directory + " holds the WAL of another data directory than " + dataDirectory
                            + "; choose an empty directory, or move the files of this one away if that member is gone");
        }
        try (DiskFileStore wal = DataDirectory.open(directory)) {
            link(data, dataDirectory, wal, directory, directory);
        }
        return directory;
    }

    private static void link(DiskFileStore data, Path dataDirectory, DiskFileStore wal, Path directory, Path recorded)
            throws IOException {
        String id = UUID.randomUUID().toString();
        write(data, dataDirectory, LINK, id + "\n" + recorded + "\n");
        write(wal, directory, OWNER, id + "\n");
    }

    /** Earlier releases ignored the flag, and must find the WAL again after a rollback. */
    private static void keepInDataDirectory(Path dataDirectory, Path directory) throws IOException {
        if (holdsWal(directory)) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "both " + dataDirectory + " and " + directory
                            + " hold WAL files; move all of this member's into one of them");
        }
        LOG.warn(
                "not using the WAL directory {}, because the WAL is in {}; to move it, stop the member and move the"
                        + " files wal-* and wal.* there",
                directory,
                dataDirectory);
    }

    private static boolean isOwner(Path directory, String id) throws IOException {
        Path owner = directory.resolve(OWNER);
        return Files.isRegularFile(owner) && Files.readString(owner).strip().equals(id);
    }

    private static void requireOwner(Path directory, String id, Path dataDirectory) throws IOException {
        if (!isOwner(directory, id)) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "the WAL of " + dataDirectory + " is not in " + directory
                            + "; mount its volume or correct --wal-dir. If the WAL is lost, replace the member");
        }
    }

    private static boolean holdsWal(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.anyMatch(entry -> Files.isRegularFile(entry)
                    && SplitFileStore.isWal(entry.getFileName().toString()));
        }
    }

    private static void write(DiskFileStore store, Path directory, String name, String text) throws IOException {
        String next = name + ".new";
        if (store.exists(next)) {
            store.delete(next);
        }
        store.create(next, 0).close();
        Files.writeString(directory.resolve(next), text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
        store.rename(next, name);
    }
}
