package io.stele.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.UUID;

/** Replaces files so that a crash leaves either the old content or the new. */
public final class DurableFiles {
    /** Sets the owner or the mode of a new file, which is still empty and has a temporary name. */
    @FunctionalInterface
    public interface Preparation {
        void prepare(Path partial) throws IOException;
    }

    private DurableFiles() {}

    /** The new file is private. A link of that name is replaced, and not followed. */
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, content, partial -> {});
    }

    public static void replace(Path file, byte[] content, Preparation preparation) throws IOException {
        replace(file, partialFor(file), content, preparation);
    }

    /** {@code partial}: the temporary name, in the same directory. It must not exist. */
    public static void replace(Path file, Path partial, byte[] content, Preparation preparation) throws IOException {
        try {
            try (FileChannel channel = FileChannel.open(
                    partial,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PrivateFiles.fileMode(partial))) {
                preparation.prepare(partial);
                ByteBuffer bytes = ByteBuffer.wrap(content);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.force(true);
            }
            rename(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** A new hidden name beside a file. */
    public static Path partialFor(Path file) {
        return file.resolveSibling("." + UUID.randomUUID() + ".partial");
    }

    /** Gives a synced file its name, atomically and durably. */
    public static void rename(Path partial, Path file) throws IOException {
        syncParent(Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Makes the creation, renaming or deletion of a file durable. Windows cannot sync a directory. */
    public static void syncParent(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel parent = FileChannel.open(file.toAbsolutePath().getParent())) {
                parent.force(true);
            }
        }
    }
}
