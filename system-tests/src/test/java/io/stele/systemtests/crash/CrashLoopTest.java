package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.dev.crash.CrashLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CrashLoopTest {
    @Test
    void shouldLoseNothingThatWasAcknowledgedWhenKilledUnderLoad(@TempDir Path directory)
            throws IOException, InterruptedException {
        List<String> rounds = new ArrayList<>();
        List<String> flags = List.of("--checkpoint-bytes=1048576", "--wal-segment-bytes=4194304");
        CrashLoop loop = new CrashLoop(directory, 42, flags, rounds::add);
        assertEquals(List.of(), loop.run(4));
        assertEquals(4, rounds.size());
        assertTrue(loop.acknowledgedCount() > 0, "nothing was written: nothing was tested");
        assertTrue(Files.readString(directory.resolve("node.log")).contains("serving client requests on"));
    }
}
