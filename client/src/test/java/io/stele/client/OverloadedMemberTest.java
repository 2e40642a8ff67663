package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class OverloadedMemberTest {
    @Test
    void shouldReportARefusalForTheDeadlineWithoutARetry() {
        ModelCluster cluster = new ModelCluster(3, 1);
        cluster.nodes.forEach(node -> node.isOverloaded = true);
        SteleClient client = SteleClient.connect(cluster.lightContext());

        SteleException refusal = assertThrows(
                SteleException.class, () -> cluster.join(client.kv().put("key", "value")));

        assertEquals(SteleException.Reason.TOO_MANY_REQUESTS, refusal.reason());
        assertEquals(Outcome.NOT_APPLIED, refusal.outcome());
        assertTrue(refusal.isTransient());
        assertEquals(1, cluster.nodes.stream().mapToInt(node -> node.putCount).sum());
    }

    @Test
    void shouldRefuseSimilarWritesItselfForAMoment() {
        ModelCluster cluster = new ModelCluster(3, 1);
        cluster.nodes.forEach(node -> node.isOverloaded = true);
        SteleClient client = SteleClient.connect(cluster.lightContext());
        KvClient hurried = client.kv().withTimeout(Duration.ofSeconds(1));
        assertThrows(SteleException.class, () -> cluster.join(hurried.put("key", "value")));
        cluster.nodes.forEach(node -> node.isOverloaded = false);

        SteleException refusal = assertThrows(SteleException.class, () -> cluster.join(hurried.put("key", "value")));
        assertEquals(Outcome.NOT_APPLIED, refusal.outcome());
        cluster.join(hurried.get("key"));
        cluster.join(client.kv().put("key", "of a patient caller"));
        cluster.join(hurried.put("key", "earned by that"));

        cluster.park(500 * ModelCluster.MS);
        cluster.join(hurried.put("key", "later"));
        assertEquals(4, cluster.nodes.stream().mapToInt(node -> node.putCount).sum());
    }
}
