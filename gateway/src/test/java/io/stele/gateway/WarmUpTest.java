package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Status;
import io.stele.gateway.call.CallCounts;
import java.nio.file.Path;
import java.util.Collection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmUpTest {
    @Test
    void shouldCompleteEveryCall() {
        Collection<CallCounts> all = WarmUp.run().counts();
        assertEquals(3, all.size());
        for (CallCounts counts : all) {
            assertEquals(WarmUp.ROUNDS, counts.handled(Status.Code.OK), counts.method());
        }
    }

    @Test
    void shouldLeaveNoTraceInTheMetrics(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            String metrics = node.metrics();
            assertFalse(metrics.lines().anyMatch(line -> line.matches("grpc_server_.* [1-9].*")), metrics);
            assertEquals(
                    1,
                    metrics.lines()
                            .filter("etcd_network_client_grpc_received_bytes_total 0"::equals)
                            .count());
        }
    }
}
