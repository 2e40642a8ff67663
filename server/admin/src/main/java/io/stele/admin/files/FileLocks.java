package io.stele.admin.files;

import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Locks between the processes of one host. Each ends with its process. */
public final class FileLocks {
    private FileLocks() {}

    /** Opens a lock file that both root and the directory's owner can use. */
    public static FileChannel open(Path file) throws IOException {
        return FileAccess.use(
                file.toAbsolutePath().getParent(),
                directory -> FileChannel.open(
                        directory.resolve(file.getFileName()),
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                        PrivateFiles.fileMode(file)));
    }

    /** The holder itself must not ask, because closing any channel of the file ends its lock. */
    public static boolean isHeld(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel channel = FileAccess.use(file, path -> FileChannel.open(path))) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        }
    }
}
