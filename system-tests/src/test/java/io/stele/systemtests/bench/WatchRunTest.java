package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.Access;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.target.Targets;
import io.stele.perf.watch.WatchPlan;
import io.stele.perf.watch.WatchResult;
import io.stele.perf.watch.WatchRun;
import io.stele.perf.watch.WatchedServers;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WatchRunTest {
    @Test
    void shouldVerifyTheEventsOfARealServer(@TempDir Path directory) throws InterruptedException {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            List<String> endpoints = List.of(SmallNode.address(server));
            try (Target target = Targets.open("stele", endpoints, Access.PLAINTEXT, 1, 1);
                    LoadClient loadClient = target.connect()) {
                WatchPlan plan = new WatchPlan("watch/", 20, 10, 3, 100, 0, 1, 5, 64, 300, 0, 0, 0, 0);
                WatchResult result = WatchRun.run(
                        plan,
                        "stele",
                        Access.PLAINTEXT,
                        WatchedServers.at(endpoints, List.of()),
                        (key, value, done) -> loadClient.put(key, value, 0, value.length, done),
                        new Supervisor());
                assertEquals(List.of(), result.violations());
                assertEquals(402, result.puts());
                assertTrue(result.caughtUpNs() > 0);
            }
        }
    }
}
