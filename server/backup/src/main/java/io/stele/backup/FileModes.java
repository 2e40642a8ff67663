package io.stele.backup;

import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A backup holds every secret, so only its owner can read it. Members with different UIDs share one through a group: in
 * a directory that is group-writable and has the set-group-ID bit, what is created is open to that group, whatever the
 * umask.
 */
final class FileModes {
    private static final String MODE = "unix:mode";
    private static final int SHARED = 02020;
    private static final int SHARED_DIRECTORY = 02770;
    private static final int SHARED_FILE = 0640;

    private FileModes() {}

    /** Fails if it exists. */
    static void createDirectory(Path directory) throws IOException {
        share(PrivateFiles.createDirectory(directory), SHARED_DIRECTORY);
    }

    /** Fails if it exists. */
    static Path createFile(Path file) throws IOException {
        share(Files.createFile(file, PrivateFiles.fileMode(file)), SHARED_FILE);
        return file;
    }

    private static void share(Path path, int mode) throws IOException {
        if (((Integer) Files.getAttribute(path.getParent(), MODE) & SHARED) == SHARED) {
            Files.setAttribute(path, MODE, mode);
        }
    }
}
