package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.systemtests.bench.BenchOutput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short run of {@code stele-bench crash} on three members. */
@Tag("slow")
final class ClusterCrashLoopTest {
    @Test
    void shouldStayLinearizableThroughLeaderFaults() {
        BenchOutput output = BenchOutput.of(
                "crash --seed=42 --rounds=5 --faults=KILL,PAUSE,RESTART,ROLL,ROT --checkpoint-bytes=1048576");

        output.assertHas("\n5 faults of");
        assertFalse(
                output.text().matches("(?s).*faults of .*, 0 (acknowledged writes|reads),.*"),
                "nothing was done: nothing was tested");
    }
}
