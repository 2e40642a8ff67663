package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.perf.dev.differential.DifferentialPlan;
import io.stele.perf.dev.differential.DifferentialResult;
import io.stele.perf.dev.differential.DifferentialRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Skipped where no etcd is installed. */
@Tag("slow")
class DifferentialRunTest {
    private static final int REQUESTS = 1_500;
    private static final int KINDS_MIN = 20;

    @Test
    void shouldRespondAsEtcdDoes() throws Exception {
        assumeTrue(DifferentialRun.isEtcdInstalled(), "no etcd is installed");
        DifferentialResult result = DifferentialRun.run(new DifferentialPlan(REQUESTS, 1, 10, false), done -> {});
        assertEquals(List.of(), result.differences());
        assertEquals(
                REQUESTS,
                result.sent().values().stream().mapToInt(count -> count).sum());
        assertTrue(result.sent().size() >= KINDS_MIN, "kinds of requests: " + result.sent());
        assertTrue(result.refused().values().stream().mapToInt(count -> count).sum() > 0, "wrong ones are among them");
    }
}
