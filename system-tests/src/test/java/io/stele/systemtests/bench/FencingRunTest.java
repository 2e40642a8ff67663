package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.perf.dev.fencing.FencingPlan;
import io.stele.perf.dev.fencing.FencingResult;
import io.stele.perf.dev.fencing.FencingRun;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FencingRunTest {
    @Test
    void shouldRefuseLateWritesOnlyWhereTokensAreChecked(@TempDir Path directory) throws Exception {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            String endpoint = SmallNode.address(server);
            List<Integer> done = new ArrayList<>();
            FencingResult result =
                    FencingRun.run(new FencingPlan(5, 3, 1, 1), "fencing/", List.of(endpoint), done::add);
            assertEquals(List.of(), result.violations());
            assertEquals(List.of(3, 5), done);
            assertEquals(2, result.pauses());
            assertEquals(5, result.guarded());
            assertEquals(5, result.tokened());
            assertEquals(5, result.unguarded());
            assertEquals(5, result.untokened());
            assertEquals(5, result.handovers().getTotalCount());
        }
    }
}
