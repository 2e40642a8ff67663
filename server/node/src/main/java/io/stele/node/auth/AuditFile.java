package io.stele.node.auth;

import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** The file of the audit log: readable by its owner only, and rotated to {@code .1} up to {@code .5} by length. */
final class AuditFile {
    private static final int OLD_FILES_MAX = 5;

    private final Path path;
    private final long bytesMax;

    AuditFile(Path path, long bytesMax) {
        this.path = path;
        this.bytesMax = bytesMax;
    }

    /** Opens the file for each batch, so that an outside tool may also rotate or remove it. */
    void append(byte[] lines) throws IOException {
        if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) && Files.size(path) >= bytesMax) {
            for (int age = OLD_FILES_MAX - 1; age >= 0; age--) {
                if (Files.exists(aged(age))) {
                    Files.move(aged(age), aged(age + 1), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        try (OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), PrivateFiles.fileMode(path)))) {
            out.write(lines);
        }
    }

    private Path aged(int age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }
}
