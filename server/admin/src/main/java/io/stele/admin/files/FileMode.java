package io.stele.admin.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A file's permissions, in the form {@code rw-r-----}. */
public final class FileMode {
    private FileMode() {}

    public static String of(Path file) throws IOException {
        return PosixFilePermissions.toString(FileAccess.use(file, path -> Files.getPosixFilePermissions(path)));
    }

    /** Keeps the file's owner, its mode, and a link to it. */
    public static void rewrite(Path file, String text) throws IOException {
        try (FileAccess access = FileAccess.toTarget(file)) {
            Owner.of(access.realPath()).write(access.realPath(), text, of(access.realPath()));
        }
    }
}
