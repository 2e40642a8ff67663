package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The properties {@code crash.rounds} and {@code crash.seed} make a longer or another run. */
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class CrashLoopTest {
    private static final int ROUNDS = Integer.getInteger("crash.rounds", 4);
    private static final long SEED = Long.getLong("crash.seed", 42);

    @Test
    void shouldLoseNothingThatWasAcknowledgedWhenKilledUnderLoad(@TempDir Path directory)
            throws IOException, InterruptedException {
        List<String> rounds = new ArrayList<>();
        List<String> flags = List.of("--checkpoint-bytes=1048576", "--wal-segment-bytes=4194304");
        CrashLoop loop = new CrashLoop(directory, SEED, flags, rounds::add);
        assertEquals(List.of(), loop.run(ROUNDS), "seed " + SEED);
        assertEquals(ROUNDS, rounds.size());
        assertTrue(loop.acknowledgedCount() > 0, "nothing was written: nothing was tested");
        assertTrue(Files.readString(directory.resolve("node.log")).contains("serving client requests on"));
    }
}
