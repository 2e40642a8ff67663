package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.systemtests.bench.BenchOutput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Short runs of the watch and lease checks while leaders are killed. */
@Timeout(180)
@Tag("slow")
class LeaderKillsTest {
    private static final String CLUSTER =
            " --members=3 --flag=--checkpoint-bytes=1048576 --flag=--wal-segment-bytes=4194304";

    @Test
    void shouldKeepWatchesCorrectThroughLeaderKills() {
        BenchOutput output = BenchOutput.of(
                "watch --watchers=20 --key-watchers=20 --connections=4 --rate=200 --warm-up=1s --duration=5s"
                        + " --keys=20 --value-size=64 --stall-connections=1 --stall=2s --stall-every=3s --kill-every=2s"
                        + CLUSTER);

        output.assertHas("once and in order");
        assertTrue(output.count("kills") > 0);
        assertEquals(200, output.count("puts, cold"), "the warm-up is counted apart");
        long counted = output.count("puts, cold") + output.find("puts").orElse(0) + output.count("after kills");
        assertEquals(output.count("acknowledged") - 1, counted, "each put is counted, but for the first");
    }

    @Test
    void shouldKeepLeasesAliveThroughALeaderKill() {
        BenchOutput output = BenchOutput.of(
                "lease --leases=100 --ttl=10 --in-flight=32 --kills=1 --kill-every=1s --election-timeout=60000"
                        + CLUSTER);

        output.assertHas("none ended before its time");
        assertEquals(1, output.count("kills"));
        assertEquals(0, output.count("lost"));
    }
}
