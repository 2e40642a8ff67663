package io.stele.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class DataDirectoryTest {
    @TempDir
    private Path parent;

    @Test
    void shouldCreateAMissingDirectory() {
        Path directory = parent.resolve("a/b");
        DataDirectory.open(directory).close();
        assertTrue(Files.isDirectory(directory));
    }

    @Test
    void shouldAcceptLeftoversOfFileSystemsAndInterruptedStarts() throws IOException {
        Files.createDirectory(parent.resolve("lost+found"));
        Files.createFile(parent.resolve(".snapshot"));
        Files.createFile(parent.resolve("superblock.new"));
        Files.createFile(parent.resolve("ballast"));
        try (DiskFileStore files = DataDirectory.open(parent)) {
            files.create("wal-1.log", 0).close();
        }
        DataDirectory.open(parent).close();
    }

    @Test
    void shouldRefuseADirectoryWhoseFilesItWouldDelete() throws IOException {
        Files.createFile(parent.resolve("notes.tmp"));
        StorageException refused = assertThrows(StorageException.class, () -> DataDirectory.open(parent));
        assertEquals(StorageException.Kind.FOREIGN, refused.kind());
        assertTrue(refused.getMessage().contains("'notes.tmp'"), refused.getMessage());
        assertFalse(Files.exists(parent.resolve("lock")));
    }

    @Test
    void shouldKeepUnrelatedFilesInANewDirectory() throws IOException {
        Path file = Files.createFile(parent.resolve("new_member_envs"));
        DataDirectory.open(parent).close();
        assertTrue(Files.exists(file));
    }

    @Test
    void shouldNotCallWhatAResetHasLeftUnrelated() throws IOException {
        for (String name : List.of("backup-destination", "before-restore-1", "network", "set-aside.diverged", "todo")) {
            Files.createFile(parent.resolve(name));
        }
        Logger logger = (Logger) LoggerFactory.getLogger(DataDirectory.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO); // an earlier test may have run a command with another level
        try {
            DataDirectory.open(parent).close();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        assertEquals(
                List.of("ignoring 1 unrelated files in " + parent + ", such as 'todo'"),
                log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    @Test
    void shouldOpenAnExistingDataDirectoryWithUnrelatedFiles() throws IOException {
        Files.createFile(parent.resolve("superblock"));
        Files.createFile(parent.resolve("note.txt"));
        DataDirectory.open(parent).close();
    }

    /** CVE-2020-15113. */
    @Test
    void shouldGiveNewAndEmptyDirectoriesMode0700() throws IOException {
        Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxrwxrwx"));
        for (Path directory : List.of(parent, parent.resolve("new"))) {
            DataDirectory.open(directory).close();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
        }
    }

    @Test
    void shouldNameTheMigrationCommandForADirectoryOfEtcd() throws IOException {
        Files.createDirectories(parent.resolve("member/wal"));
        assertTrue(assertThrows(StorageException.class, () -> DataDirectory.open(parent))
                .getMessage()
                .contains("stele snapshot restore"));
    }
}
