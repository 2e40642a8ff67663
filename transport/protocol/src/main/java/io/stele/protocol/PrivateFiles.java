package io.stele.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates files and directories that only their owner can use, whatever the umask. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Creates an empty file unless one exists, which then keeps its permissions. */
    public static Path touch(Path file) throws IOException {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS) ? file : Files.createFile(file, fileMode(file));
    }

    /** Fails if the directory exists. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, mode(directory, "rwx------"));
    }

    /** Creates the directory and its missing parents. Those that exist keep their permissions. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /** The attributes with which to create a private file. */
    public static FileAttribute<?>[] fileMode(Path file) {
        return mode(file, "rw-------");
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
