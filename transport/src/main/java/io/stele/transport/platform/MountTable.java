package io.stele.transport.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The JDK finds a file's {@code FileStore} in {@code /proc/mounts}, which a hardened service or a chroot lacks. */
public final class MountTable {
    private MountTable() {}

    /** Whether a library that asks for the directory's {@code FileStore} will get one. */
    @SuppressWarnings("checkstyle:mountTable")
    public static boolean lists(Path directory) {
        try {
            Files.getFileStore(directory);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
