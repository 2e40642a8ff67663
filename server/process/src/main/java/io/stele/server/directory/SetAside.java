package io.stele.server.directory;

import io.stele.protocol.DirectoryTree;
import io.stele.protocol.PrivateFiles;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Restores into a data directory that is in use, and keeps what was there in a subdirectory. That also works on a mount
 * point. The older data stays in place until the restore has succeeded.
 */
public final class SetAside {
    /** The file beside a data directory that shows it to be on a pod's volume. */
    public static final String POD_FLAGS = ".server-flags";

    static final String PREFIX = "before-restore-";

    private static final String STAGING = "restoring";

    /** While it exists and no superblock does, a member refuses to start instead of starting empty. */
    private static final String MARKER = "pages.restoring";

    /** The state of Stele and of etcd. Certificates, backups and other files stay. */
    private static final String STATE = "(superblock|pages|ballast|lineage|incoming|separate-wal|wal[-.]).*|owner"
            + "|backup-series|replica-progress|member|snap|wal|db|[0-9a-f-]{33}\\.wal";

    private SetAside() {}

    /**
     * Returns the result of {@code restore}, which fills a new directory.
     *
     * @param walDirectory null if there is none
     */
    public static <T> T restore(Path dataDirectory, Path walDirectory, Function<Path, T> restore) throws IOException {
        try (DiskFileStore locked = DiskFileStore.open(dataDirectory)) {
            Path staging = dataDirectory.resolve(STAGING);
            DirectoryTree.delete(staging); // of an interrupted run
            T result = restore.apply(staging);
            if (!locked.exists(MARKER)) {
                locked.create(MARKER, 0).close();
            }
            moveAside(dataDirectory, walDirectory);
            if (walDirectory != null && Files.isDirectory(walDirectory)) {
                moveAside(walDirectory, dataDirectory);
            }
            List<Path> restored = stateIn(staging);
            for (int i = restored.size() - 1; i >= 0; i--) {
                move(restored.get(i), dataDirectory);
            }
            locked.delete(MARKER);
            DirectoryTree.delete(staging);
            return result;
        }
    }

    /** Leaves the directories without a member. Also moves what an interrupted run has left. */
    public static void all(Path dataDirectory, Path walDirectory) throws IOException {
        restore(dataDirectory, walDirectory, staging -> staging.toFile().mkdir());
    }

    /** The subdirectory into which the present state would be moved. */
    public static Path nextIn(Path directory) {
        int number = 1;
        while (Files.exists(directory.resolve(PREFIX + number))) {
            number++;
        }
        return directory.resolve(PREFIX + number);
    }

    /** The subdirectories that hold data which was set aside, here or by a pod. It follows no link. */
    public static List<Path> in(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith("before-")
                            && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .toList();
        }
    }

    /** The former data directories of the pod that has this data directory; none if it is not a pod's. */
    public static List<Path> beside(Path dataDirectory) throws IOException {
        Path root = dataDirectory.toAbsolutePath().getParent();
        return root != null && Files.exists(root.resolve(POD_FLAGS)) ? in(root) : List.of();
    }

    /** The member's {@code other} directory stays, whatever its name: in the unit's sandbox, it is a mount point. */
    private static void moveAside(Path directory, Path other) throws IOException {
        List<Path> state = stateIn(directory).stream()
                .filter(entry -> !entry.equals(other))
                .toList();
        if (state.isEmpty()) {
            return;
        }
        Path aside = PrivateFiles.createDirectory(nextIn(directory));
        for (Path entry : state) {
            move(entry, aside);
        }
    }

    /** Lists the superblock first. It marks a directory as a member's, so it is moved out first and moved in last. */
    private static List<Path> stateIn(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().matches(STATE) && !entry.endsWith(MARKER))
                    .sorted(Comparator.comparing(entry -> !entry.endsWith(Superblock.NAME)))
                    .toList();
        }
    }

    private static void move(Path entry, Path directory) throws IOException {
        Files.move(entry, directory.resolve(entry.getFileName()));
        for (Path changed : List.of(directory, entry.toAbsolutePath().getParent())) {
            try (FileChannel channel = FileChannel.open(changed)) {
                channel.force(true);
            }
        }
    }
}
