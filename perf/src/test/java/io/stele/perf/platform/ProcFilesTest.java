package io.stele.perf.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ProcFilesTest {
    @Test
    void shouldFallBackWhereProcHasNoSuchFile() {
        assertEquals("unknown", ProcFiles.describe("no-such-file", "MemTotal"));
        assertThrows(IOException.class, () -> ProcFiles.number(-1, "status", "RssAnon:"));
        try (ServerMemory memory = ServerMemory.of(-1)) {
            memory.reset();
            assertEquals(0, memory.residentMax());
        }
    }
}
