package io.stele.admin.files;

import io.stele.protocol.DirectoryTree;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private temporary directory, which is deleted on closing. */
public record Scratch(Path path) implements Closeable {
    public static Scratch create() throws IOException {
        return new Scratch(Files.createTempDirectory("stele-trial"));
    }

    @Override
    public void close() throws IOException {
        DirectoryTree.delete(path);
    }
}
