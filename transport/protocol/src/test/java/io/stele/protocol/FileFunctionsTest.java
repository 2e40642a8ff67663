package io.stele.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileFunctionsTest {
    @TempDir
    private Path root;

    @Test
    void shouldDeleteATreeWithoutFollowingALink() throws IOException {
        Path kept = Files.createDirectory(root.resolve("kept"));
        Files.writeString(kept.resolve("file"), "text");
        Files.createSymbolicLink(Files.createDirectories(root.resolve("tree/a")).resolve("link"), kept);
        DirectoryTree.delete(root.resolve("tree"));
        DirectoryTree.delete(Files.createSymbolicLink(root.resolve("link"), kept));
        DirectoryTree.delete(root.resolve("absent"));
        assertEquals(List.of(kept), entries());
        assertEquals("text", Files.readString(kept.resolve("file")));
    }

    @Test
    void shouldReplaceALinkByAPrivateFile() throws IOException {
        Path target = Files.writeString(root.resolve("target"), "old");
        Path file = Files.createSymbolicLink(root.resolve("file"), target);
        DurableFiles.replace(file, "new".getBytes(UTF_8));
        assertEquals("old", Files.readString(target));
        assertEquals("new", Files.readString(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of(file, target), entries());
    }

    @Test
    void shouldKeepTheOldFileAfterAFailure() throws IOException {
        Path file = Files.writeString(root.resolve("file"), "old");
        assertThrows(
                IOException.class,
                () -> DurableFiles.replace(file, new byte[1], partial -> {
                    throw new IOException("refused");
                }));
        assertEquals("old", Files.readString(file));
        assertEquals(List.of(file), entries());
    }

    private List<Path> entries() throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.sorted().toList();
        }
    }
}
