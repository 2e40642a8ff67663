package io.stele.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DirectoryStoreTest {
    @ParameterizedTest
    @CsvSource({"2770, 2770, 640", "2777, 2770, 640", "777, 700, 600", "775, 700, 600", "700, 700, 600"})
    void shouldOpenFilesToTheGroupOnlyInASetGroupIdDirectory(
            String parentMode, String directoryMode, String fileMode, @TempDir Path root) throws IOException {
        Path parent = Files.createDirectory(root.resolve("mount"));
        Files.setAttribute(parent, "unix:mode", Integer.parseInt(parentMode, 8));
        DirectoryStore store = DirectoryStore.forMember(parent.resolve("backup"), root);
        store.checkPresent();
        store.createDirectory("series");
        store.create("series/file.partial").publish("series/file.log");

        assertEquals(directoryMode, mode(parent.resolve("backup")));
        assertEquals(directoryMode, mode(parent.resolve("backup/series")));
        assertEquals(fileMode, mode(parent.resolve("backup/series/file.log")));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
