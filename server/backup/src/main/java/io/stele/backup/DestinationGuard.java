package io.stele.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps a member from backing up to the wrong disk, or from filling its own.
 *
 * <p>An unmounted mount point looks like an empty directory. The data directory therefore has a file with two lines:
 * the destination, and the mount point under which it was last seen. The destination is created only before that file
 * names it, and is refused while it lies under an outer mount point.
 */
final class DestinationGuard {
    static final String NAME = "backup-destination";

    /** The free space that a backup leaves on the data directory's disk, or a tenth of a small disk. */
    private static final long RESERVE_BYTES = 1024L * 1024 * 1024;

    private static final int RESERVE_SHARE = 10;

    private final Path root;
    private final Path dataDirectory;
    private final Path record;

    DestinationGuard(Path root, Path dataDirectory) {
        this.root = root;
        this.dataDirectory = dataDirectory;
        record = dataDirectory.resolve(NAME);
    }

    void checkPresent() throws IOException {
        Path recorded = recordedMountPoint();
        if (!Files.isDirectory(root)) {
            create(recorded != null);
        }
        Path mountPoint = mountPoint(root);
        if (mountPoint.equals(recorded)) {
            return;
        }
        if (recorded != null && recorded.startsWith(mountPoint)) {
            throw new IOException(
                    recorded + " is not mounted; if the backup has moved to another disk, delete " + record);
        }
        Files.writeString(
                PrivateFiles.touch(record),
                root + "\n" + mountPoint + "\n",
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
    }

    void checkRoom() throws IOException {
        if (!device(root).equals(device(dataDirectory))) {
            return;
        }
        File dataVolume = dataDirectory.toFile();
        long reserveBytes = Math.min(RESERVE_BYTES, dataVolume.getTotalSpace() / RESERVE_SHARE);
        if (dataVolume.getUsableSpace() < reserveBytes) {
            throw new IOException("the disk is nearly full; its last " + (reserveBytes >> 20)
                    + " MiB are left to the data directory");
        }
    }

    private void create(boolean wasUsed) throws IOException {
        if (Files.exists(root)) {
            throw new IOException(root + " is not a directory");
        }
        if (wasUsed || !Files.isDirectory(root.getParent())) {
            throw new IOException(root + " does not exist; mount or create it");
        }
        try {
            FileModes.createDirectory(root);
        } catch (FileAlreadyExistsException e) {
            // another member created it
        }
    }

    /** Null if this destination was never used. */
    Path recordedMountPoint() throws IOException {
        String text = Files.exists(record) ? new String(Files.readAllBytes(record), UTF_8) : "";
        String firstLine = root + "\n";
        return text.startsWith(firstLine) && text.endsWith("\n") && text.length() > firstLine.length()
                ? Path.of(text.substring(firstLine.length(), text.length() - 1))
                : null;
    }

    private static Path mountPoint(Path directory) throws IOException {
        Object device = device(directory);
        Path top = directory;
        while (top.getParent() != null && device(top.getParent()).equals(device)) {
            top = top.getParent();
        }
        return top;
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
