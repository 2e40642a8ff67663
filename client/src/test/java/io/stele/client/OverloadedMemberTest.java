package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** Through a follower, the writes would join the same backlog. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveALeaderThatHasPausedTheConnectionOnlyIfItSendsNoBusy(boolean sendsBusy) {
        ModelCluster cluster = new ModelCluster(3, 1);
        SteleClient client = SteleClient.connect(cluster.context());
        cluster.join(client.kv().put("key", "value"));
        cluster.park(1000 * ModelCluster.MS);
        int before = cluster.leader.putCount;
        cluster.leader.pausedUntilNs = cluster.nanoTime() + 1500 * ModelCluster.MS;

        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            puts.add(client.kv().put("key", "value"));
            cluster.park(250 * ModelCluster.MS);
            if (sendsBusy) {
                cluster.sendBusy(cluster.leader);
            }
        }
        puts.forEach(cluster::join);

        assertEquals(sendsBusy, cluster.leader.putCount - before == puts.size());
    }
}
