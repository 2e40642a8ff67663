package io.stele.storage.file;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class WatchedFileStoreTest {
    @TempDir
    Path parent;

    private Path directory;
    private WatchedFileStore files;

    @BeforeEach
    void open() {
        directory = parent.resolve("data");
        files = new WatchedFileStore(DiskFileStore.open(directory), name -> name.matches("vital\\d"));
        write("vital1", "one");
    }

    @AfterEach
    void close() {
        files.close();
    }

    @Test
    void shouldPutBackWhatWasWrittenAfterTheDeletion() throws IOException {
        try (StoredFile file = files.open("vital1")) {
            Files.delete(directory.resolve("vital1"));
            file.write(3, bytes("x".repeat(100_000)));
        }

        assertTrue(files.check());
        assertEquals(List.of("vital1"), files.lostNames());
        restore();

        assertEquals("one" + "x".repeat(100_000), read("vital1"));
        assertFalse(files.check());
        assertTrue(files.isLost());
    }

    @Test
    void shouldReportTheLastFreeSpaceOfADirectoryThatIsGone() throws IOException {
        long freeBytes = files.freeBytes();
        Files.move(directory, parent.resolve("trash"));

        assertEquals(freeBytes, files.freeBytes());
        assertTrue(files.isLost());
    }

    @Test
    void shouldPutBackAFileThatIsDeletedAgain() throws IOException {
        for (int i = 0; i < 2; i++) {
            Files.delete(directory.resolve("vital1"));
            assertTrue(files.check());
            restore();
        }

        assertEquals("one", read("vital1"));
    }

    @Test
    void shouldKeepForeignFilesUnderOtherNames() throws IOException {
        replace("vital1", "other");
        replace("vital2", "stray");

        assertTrue(files.check());
        restore();

        assertEquals(List.of("vital1", "vital1.foreign-1", "vital2.foreign-1"), files.list());
        assertEquals("one", read("vital1"));
        assertEquals("other", read("vital1.foreign-1"));
    }

    @Test
    void shouldNeitherRenameNorDeleteNorOpenAReplacement() throws IOException {
        replace("vital1", "other");

        assertThrows(StorageException.class, () -> files.rename("vital1", "vital2"));
        assertTrue(files.isLost());
        assertThrows(StorageException.class, () -> files.delete("vital1"));
        assertThrows(StorageException.class, () -> files.open("vital1"));
        assertEquals("other", read("vital1"));
    }

    @Test
    void shouldCreateADeletedDirectoryOnlyIfAllowed() throws IOException {
        IoUtil.delete(directory.toFile(), false);

        assertThrows(StorageException.class, files::list);
        assertTrue(files.isLost());
        assertThrows(StorageException.class, () -> files.restore(false, Comparator.naturalOrder()));
        assertFalse(Files.exists(directory));
        restore();

        assertEquals("one", read("vital1"));
        assertTrue(Files.exists(directory.resolve("lock")));
    }

    @Test
    void shouldLeaveADirectoryAloneThatAnotherStoreHasLocked() throws IOException {
        Path other = parent.resolve("other");
        try (DiskFileStore second = DiskFileStore.open(other)) {
            second.create("vital1", 0).close();
            Files.move(directory, parent.resolve("old"));
            Files.move(other, directory);

            assertTrue(files.check());
            assertThrows(StorageException.class, this::restore);
            assertEquals(List.of("vital1"), files.list());
            assertEquals("", read("vital1"));
        }
    }

    @Test
    void shouldTakeAFailedCheckForNoProof() throws IOException {
        Path aside = Files.move(directory, parent.resolve("aside"));
        Files.createSymbolicLink(directory, directory); // each stat fails with ELOOP

        assertFalse(files.check());

        Files.delete(directory);
        Files.move(aside, directory);
        assertFalse(files.check());
        assertFalse(files.isLost());
    }

    @Test
    void shouldIgnoreOtherFiles() throws IOException {
        write("ballast", "zeros");
        Files.delete(directory.resolve("ballast"));
        Files.delete(directory.resolve("lock"));

        assertFalse(files.check());
    }

    @Test
    void shouldNotMistakeItsOwnChangesForALoss() {
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 20; i++) {
                write("draft", "new");
                files.rename("draft", "vital1");
                files.rename("vital1", "vital2");
                write("vital1", "one");
                files.rename("vital2", "aside");
                files.delete("aside");
                write("vital3", "three");
                files.delete("vital3");
            }
        });
        while (!changes.isDone()) {
            assertFalse(files.check());
        }
        changes.join();

        assertFalse(files.check());
        assertFalse(files.isLost());
    }

    private void restore() {
        files.restore(true, Comparator.naturalOrder());
    }

    private void write(String name, String text) {
        try (StoredFile file = files.create(name, 0)) {
            file.write(0, bytes(text));
        }
    }

    private String read(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private void replace(String name, String text) throws IOException {
        Path copy = Files.writeString(parent.resolve("copy"), text);
        Files.move(copy, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(US_ASCII));
    }
}
