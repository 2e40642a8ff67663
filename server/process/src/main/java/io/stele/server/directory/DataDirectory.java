package io.stele.server.directory;

import io.stele.node.platform.LinuxPageCache;
import io.stele.protocol.PrintableText;
import io.stele.server.config.EtcdData;
import io.stele.server.tls.SelfSignedCertificate;
import io.stele.storage.file.Ballast;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a data or WAL directory. As in etcd, it may hold unrelated files. */
public final class DataDirectory {
    /** Matches the names of all that a member creates in its directories. */
    public static final String MEMBER_FILES =
            "(superblock|pages|ballast|lineage|incoming\\d*|separate-wal|owner|set-aside"
                    + "|backup-series|backup-destination|\\.(continue|stop)-contact)([-.].*)?|wal[-.].*"
                    + "|before-restore-\\d+|lock|restoring|network|fixtures|recover-request|\\.trial|\\.warm-up";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private DataDirectory() {}

    /** Opens the directory, creating it if necessary. */
    public static DiskFileStore open(Path directory) {
        if (Files.isDirectory(directory) && !Files.exists(directory.resolve(Superblock.NAME))) {
            checkOtherFiles(directory);
        }
        if (!DiskFileStore.isPosix(directory)) {
            LOG.warn(
                    "this system cannot sync the directory {}, so a power loss can lose data; use it for tests only",
                    directory);
        } else if (Files.isDirectory(directory)) {
            restrictAccess(directory);
        }
        return DiskFileStore.open(directory).pageCache(LinuxPageCache.INSTANCE);
    }

    /** An empty directory gets mode 0700, like a new one. One in use keeps the operator's choice, as in etcd. */
    private static void restrictAccess(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(directory);
            if (OWNER_ONLY.containsAll(mode)) {
                return;
            }
            if (entries.allMatch(
                    entry -> DiskFileStore.isFileSystems(entry.getFileName().toString()))) {
                Files.setPosixFilePermissions(directory, OWNER_ONLY);
            } else {
                LOG.warn(
                        "data directory {} is open to other users ({}); restrict it with chmod 700",
                        directory,
                        PosixFilePermissions.toString(mode));
            }
        } catch (IOException e) {
            LOG.warn("cannot restrict the data directory {} to mode 0700: {}", directory, e.getMessage());
        }
    }

    private static void checkOtherFiles(Path directory) {
        if (EtcdData.isIn(directory) || EtcdData.isWal(directory)) {
            throw new StorageException(StorageException.Kind.FOREIGN, EtcdData.refusal(directory));
        }
        try (Stream<Path> entries = Files.list(directory)) {
            List<String> others = entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !isExpected(name))
                    .sorted()
                    .toList();
            for (String name : others) {
                if (DiskFileStore.isOwn(name)) {
                    throw new StorageException(
                            StorageException.Kind.FOREIGN,
                            "data directory " + directory + " holds '" + name
                                    + "', which Stele would delete as a temporary file; move it elsewhere");
                }
            }
            List<String> unrelated =
                    others.stream().filter(name -> !name.matches(MEMBER_FILES)).toList();
            if (!unrelated.isEmpty()) {
                LOG.warn(
                        "ignoring {} unrelated files in {}, such as '{}'",
                        unrelated.size(),
                        directory,
                        PrintableText.of(unrelated.get(0)));
            }
        } catch (IOException e) {
            throw new StorageException(
                    StorageException.Kind.FOREIGN, "cannot list the data directory " + directory + ": " + e, e);
        }
    }

    /** Leftovers of an interrupted first start, file system entries, and files that the node validates itself. */
    private static boolean isExpected(String name) {
        return name.equals("lock")
                || name.startsWith(WalDirectory.LINK)
                || name.startsWith(WalDirectory.OWNER)
                || name.startsWith(".")
                || name.equals(SelfSignedCertificate.DIRECTORY)
                || DiskFileStore.isFileSystems(name)
                || isLogOrPages(name);
    }

    private static boolean isLogOrPages(String name) {
        return name.startsWith("wal")
                || name.startsWith("pages")
                || name.startsWith(Ballast.NAME)
                || name.startsWith(Superblock.NAME);
    }
}
