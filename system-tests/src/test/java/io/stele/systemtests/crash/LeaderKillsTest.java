package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.dev.crash.LeaderKills;
import io.stele.perf.lease.LeasePlan;
import io.stele.perf.lease.LeaseResult;
import io.stele.perf.lease.LeaseRun;
import io.stele.perf.load.Access;
import io.stele.perf.load.Supervisor;
import io.stele.perf.watch.WatchPlan;
import io.stele.perf.watch.WatchResult;
import io.stele.perf.watch.WatchRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Short runs of the watch and lease checks while leaders are killed. */
@Timeout(180)
@Tag("slow")
class LeaderKillsTest {
    private static final List<String> FLAGS =
            List.of("--checkpoint-bytes=1048576", "--wal-segment-bytes=" + 4 * 1024 * 1024);

    @Test
    void shouldKeepWatchesAndLeasesCorrectThroughLeaderKills() throws Exception {
        try (LeaderKills cluster = new LeaderKills(3, FLAGS)) {
            assertTrue(cluster.memoryBytes() > 0);
            WatchPlan plan = new WatchPlan("watch/", 20, 20, 4, 200, 1, 5, 20, 64, 0, 1, 2, 3, 2);
            WatchResult watched =
                    WatchRun.run(plan, "stele", Access.PLAINTEXT, cluster, cluster::put, new Supervisor());
            assertEquals(List.of(), watched.violations());
            assertEquals(0, watched.failedPuts());
            assertTrue(watched.kills() > 0);
            assertEquals(200, watched.coldPutLatency().getTotalCount(), "the warm-up is counted apart");
            long counted = watched.coldPutLatency().getTotalCount()
                    + watched.putLatency().getTotalCount()
                    + watched.killedPutLatency().getTotalCount();
            assertEquals(watched.puts() - 1, counted, "each put is counted, but for the first");

            LeasePlan leases = new LeasePlan("lease/", 1, 100, 10, 1, 32, 0, 1, 1, 60_000);
            LeaseResult kept = LeaseRun.run(
                    leases, "stele", Access.PLAINTEXT, cluster.endpoints(), cluster::killLeader, new Supervisor());
            assertEquals(List.of(), kept.violations());
            assertEquals(0, kept.unrenewed());
            cluster.onPassed();
        }
    }
}
