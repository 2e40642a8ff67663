package io.stele.server;

import io.stele.server.config.EtcdData;
import io.stele.storage.file.Ballast;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of everything durable: ours already, or empty. A path mistaken for it gets no file of ours. */
final class DataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private DataDirectory() {}

    /** Opens it, making it where it is not there. */
    static DiskFileStore open(Path directory) {
        if (Files.isDirectory(directory) && !Files.exists(directory.resolve(Superblock.NAME))) {
            requireNothingForeign(directory);
        }
        if (Files.isDirectory(directory)) {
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

    private static void requireNothingForeign(Path directory) {
        if (EtcdData.isIn(directory)) {
            throw new StorageException(StorageException.Kind.FOREIGN, EtcdData.refusal(directory));
        }
        try (Stream<Path> entries = Files.list(directory)) {
            String foreign = entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !mayBeThere(name))
                    .sorted()
                    .findFirst()
                    .orElse(null);
            if (foreign != null) {
                throw new StorageException(
                        StorageException.Kind.FOREIGN,
                        "data directory " + directory + " holds '" + foreign
                                + "', which is not a Stele file; choose an empty or a new --data-dir");
            }
        } catch (IOException e) {
            throw new StorageException(
                    StorageException.Kind.FOREIGN, "cannot list the data directory " + directory + ": " + e, e);
        }
    }

    /** What an interrupted first start leaves, what file systems put there, and what the node itself judges. */
    private static boolean mayBeThere(String name) {
        return DiskFileStore.isOwn(name)
                || name.startsWith(".")
                || name.equals(SelfSignedCertificate.DIRECTORY)
                || DiskFileStore.isFileSystems(name)
                || isLogOrPages(name);
    }

    private static boolean isLogOrPages(String name) {
        return name.startsWith("wal")
                || name.startsWith("pages")
                || name.equals(Ballast.NAME)
                || name.startsWith(Superblock.NAME);
    }
}
