package io.stele.perf.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.protocol.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ScratchDirectoryTest {
    private static Path leftBy(boolean isPassed) throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory("stele-scratch-test")) {
            Files.writeString(directory.path().resolve("node.log"), "a log line");
            if (isPassed) {
                directory.onPassed();
            }
            return directory.path();
        }
    }

    @Test
    void shouldBeDeletedAfterASuccessfulRun() throws IOException {
        assertFalse(Files.exists(leftBy(true)));
    }

    @Test
    void shouldBeKeptAfterAFailedRun() throws IOException {
        Path left = leftBy(false);
        assertEquals("a log line", Files.readString(left.resolve("node.log")));
        DirectoryTree.delete(left);
    }
}
