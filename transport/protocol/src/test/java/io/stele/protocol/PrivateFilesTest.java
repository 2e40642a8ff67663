package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    @TempDir
    private Path directory;

    @Test
    void shouldCreateForTheOwnerOnlyAndLeaveWhatExists() throws IOException {
        Path nested = PrivateFiles.createDirectories(directory.resolve("a/b"));
        Path file = PrivateFiles.touch(nested.resolve("log"));
        assertEquals("rwx------", mode(nested.getParent()));
        assertEquals("rw-------", mode(file));

        Files.setPosixFilePermissions(Files.writeString(file, "kept"), PosixFilePermissions.fromString("rw-r-----"));
        assertEquals("kept", Files.readString(PrivateFiles.touch(file)));
        assertEquals("rw-r-----", mode(file));
        assertThrows(FileAlreadyExistsException.class, () -> PrivateFiles.createDirectory(nested));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
