package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.dev.crash.ClusterCrashLoop;
import io.stele.perf.dev.crash.ClusterCrashLoop.Fault;
import io.stele.perf.process.MemberHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code stele-bench crash} on three members. */
@Tag("slow")
final class ClusterCrashLoopTest {
    @Test
    void shouldStayLinearizableThroughLeaderFaults(@TempDir Path directory) throws IOException, InterruptedException {
        List<String> rounds = new ArrayList<>();
        List<String> flags = List.of("--checkpoint-bytes=1048576", "--wal-segment-bytes=4194304");
        ClusterCrashLoop loop = new ClusterCrashLoop(directory, MemberHosts.LOOPBACK, 3, 42, flags, rounds::add);
        assertEquals(
                List.of(),
                loop.run(5, List.of(Fault.KILL, Fault.PAUSE, Fault.RESTART, Fault.ROLL, Fault.ROT), Duration.ZERO));
        assertEquals(5, rounds.size());
        assertTrue(loop.acknowledgedCount() > 0 && loop.readCount() > 0, "nothing was done: nothing was tested");
    }
}
