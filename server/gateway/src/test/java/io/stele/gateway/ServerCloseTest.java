package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerCloseTest {
    @Test
    void shouldIgnoreASecondCloseAndKeepTheData(@TempDir Path directory) {
        TestNode first = new TestNode(directory);
        try (first) {
            assertEquals(2, first.put("k", ""));
        }

        first.close();

        try (TestNode second = new TestNode(directory)) {
            assertEquals(3, second.put("k", ""));
        }
    }
}
