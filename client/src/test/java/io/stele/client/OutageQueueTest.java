package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.Unblocked;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** While no member is reachable, everything in the client's queue ends within about one timeout. */
class OutageQueueTest {
    private static final long STEP_NS = 50 * ModelCluster.MS;

    private final ModelCluster cluster = new ModelCluster(3, 1);
    private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();

    @Test
    void shouldTimeOutHeldReadsTogether() {
        cluster.valueLength = 12_000;
        SteleClient client = SteleClient.connect(cluster.context()
                .directCallbacks(false)
                .callbackExecutor(callbacks::add)
                .inFlightBytesMax(10_000));
        List<CompletableFuture<?>> reads = new ArrayList<>();
        reads.add(client.kv().get("a").thenAccept(reply -> {}));
        cluster.park(1000 * ModelCluster.MS);
        for (int i = 0; i < 20; i++) {
            reads.add(Unblocked.call(() -> client.kv().get("a")));
        }

        stopMembersForTwoTimeouts(client);

        assertTrue(reads.stream().allMatch(CompletableFuture::isDone));
    }

    /** Asking for the state starts a poll, whose requests keep joining the queue. */
    @Test
    void shouldEndAWaitForCapacityWhenTheRequestsHaveTimedOut() {
        SteleClient client =
                SteleClient.connect(cluster.context().inFlightMax(4).failFast(true));
        cluster.join(client.kv().get("a"));
        stopMembers();
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            puts.add(client.kv().put("a", "1"));
        }
        CompletableFuture<Void> capacity = client.awaitCapacity();
        assertFalse(capacity.isDone());
        var unused = client.clusterState();

        stopMembersForTwoTimeouts(client);

        assertTrue(puts.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        assertTrue(capacity.isDone());
    }

    private void stopMembers() {
        cluster.nodes.forEach(node -> node.isDown = true);
        cluster.nodes.forEach(cluster::disconnect);
        cluster.park(2 * STEP_NS);
    }

    private void stopMembersForTwoTimeouts(SteleClient client) {
        cluster.park(2 * STEP_NS);
        stopMembers();
        for (long left = 2 * client.requestTimeout().toNanos(); left > 0; left -= STEP_NS) {
            while (!callbacks.isEmpty()) {
                callbacks.poll().run();
            }
            cluster.park(STEP_NS);
        }
    }
}
