package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
    @Test
    void shouldTestADirectoryAndLeaveNothingThere(@TempDir Path directory) {
        assertTrue(NativeLibraries.allowsExecution(directory));
        assertFalse(NativeLibraries.allowsExecution(directory.resolve("absent")));
        assertEquals(0, directory.toFile().list().length);
    }

    @Test
    void shouldTryTheVolumeOfADataDirectoryThatDoesNotExistYet(@TempDir Path volume) {
        Path temporary = Path.of("/read-only");

        assertEquals(volume, NativeLibraries.candidates(temporary, volume).get(1));
        assertEquals(
                volume,
                NativeLibraries.candidates(temporary, volume.resolve("stele/data"))
                        .get(1));
        assertEquals(0, volume.toFile().list().length, "a start that is refused must leave nothing behind");
    }
}
