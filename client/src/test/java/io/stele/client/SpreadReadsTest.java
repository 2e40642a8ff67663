package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where gets go, what they cost and what they may return. A round trip takes 20 ms of virtual time. */
final class SpreadReadsTest {
    private static final Bytes KEY = Bytes.of("k");
    private static final GetOptions LINEARIZABLE = GetOptions.DEFAULT;
    private static final GetOptions SERIALIZABLE = GetOptions.DEFAULT.withSerializable();

    private ModelCluster cluster = new ModelCluster(3, 1);
    private SteleClient client;
    private long seenRevision;

    private void connect(ClientContext context) {
        client = SteleClient.connect(context);
        get(LINEARIZABLE);
        cluster.park(60_000 * MS);
        cluster.readIndexCount = 0;
        cluster.nodes.forEach(node -> node.readCount = 0);
    }

    private Header get(GetOptions options) {
        return cluster.join(client.kv().get(KEY, options)).header();
    }

    private Set<Long> readers(GetOptions options) {
        Set<Long> ids = new HashSet<>();
        for (int i = 0; i < 400; i++) {
            ids.add(get(options).memberId());
        }
        return ids;
    }

    private int probeCount() {
        return cluster.nodes.stream().mapToInt(node -> node.probeCount).sum();
    }

    @Test
    void shouldTakeOneRoundTripOnEveryMemberAlsoAfterAQuietSpell() {
        for (int size : new int[] {2, 3, 5}) {
            cluster = new ModelCluster(size, size);
            connect(cluster.context());
            long startNs = cluster.nanoTime();

            assertEquals(size, readers(LINEARIZABLE).size());
            assertEquals(size, readers(SERIALIZABLE).size());
            assertEquals(800 * 20 * MS, cluster.nanoTime() - startNs);
            assertEquals(0, cluster.readIndexCount);
        }
    }

    @Test
    void shouldShareProbesAmongReadsThatBeginTogether() {
        connect(cluster.context());
        get(LINEARIZABLE);
        int before = probeCount();
        cluster.join(CompletableFuture.allOf(
                Stream.generate(() -> client.kv().get(KEY)).limit(500).toArray(CompletableFuture<?>[]::new)));

        assertEquals(before + 2, probeCount());
    }

    @Test
    void shouldPreferNearMembers() {
        cluster.nodes.get(2).delayNs = MS;
        connect(cluster.context());

        assertEquals(Set.of(3L), readers(SERIALIZABLE));
        assertEquals(Set.of(3L), readers(LINEARIZABLE));
    }

    @Test
    void shouldPayOneRetryForAMemberThatFailsAndUseItAgainLater() {
        List<Consumer<Node>> faults =
                List.of(node -> node.isMute = true, node -> node.lags = true, node -> node.delayNs = 300 * MS);
        for (Consumer<Node> fault : faults) {
            cluster = new ModelCluster(3, 1);
            connect(cluster.context());
            while (get(LINEARIZABLE).memberId() != 2) {
                cluster.write();
            }
            fault.accept(cluster.nodes.get(1));
            cluster.write();

            assertEquals(Set.of(1L, 3L), readers(LINEARIZABLE));
            assertEquals(1, cluster.readIndexCount);
            cluster.heal(cluster.nodes.get(1));
            cluster.nodes.get(1).delayNs = 10 * MS;
            assertEquals(3, readers(LINEARIZABLE).size());
        }
    }

    @Test
    void shouldBackOffFromAMemberThatAnswersOnlyProbes() {
        cluster.nodes.get(1).delayNs = MS;
        connect(cluster.context());
        cluster.nodes.get(1).dropsReads = true;

        assertEquals(Set.of(1L, 3L), readers(LINEARIZABLE));
        assertEquals(4, cluster.readIndexCount, "at once, and after 1, 2 and 4 more seconds");
    }

    @Test
    void shouldReportOnlyTheLeadersErrors() {
        connect(cluster.context());
        cluster.nodes.get(1).deniesReads = true;
        assertEquals(Set.of(1L, 3L), readers(LINEARIZABLE));

        cluster.nodes.forEach(node -> node.deniesReads = true);
        assertEquals(
                ErrorCode.PERMISSION_DENIED,
                assertThrows(SteleException.class, () -> get(LINEARIZABLE)).code());
    }

    @Test
    void shouldDialNoOtherMemberWithoutNeed() {
        connect(cluster.context().cluster(false));
        connect(cluster.context().spreadReads(false));
        client = SteleClient.connect(cluster.context());
        get(LINEARIZABLE);
        client.close();
        cluster.leader.wireVersion = 3;
        connect(cluster.context());

        assertEquals(0, cluster.nodes.get(2).dialCount);
        assertEquals(0, probeCount());
    }

    @Test
    void shouldNotProbeAnOldMember() {
        cluster.nodes.get(1).wireVersion = 3;
        connect(cluster.context());

        assertEquals(Set.of(1L, 3L), readers(LINEARIZABLE));
        assertEquals(0, cluster.nodes.get(1).probeCount + cluster.readIndexCount);
    }

    @Test
    void shouldReadFromARestoredCluster() {
        connect(cluster.context());
        cluster.nodes.forEach(node -> node.revision = 50);

        assertEquals(50, get(SERIALIZABLE).revision());
        assertEquals(1, client.restoreCount());
    }

    @Test
    void shouldReadWithoutAQuorumOnlyFromAMemberThatHasTheClientsWrites() {
        connect(cluster.context());
        cluster.nodes.get(1).lags = true;
        cluster.join(client.kv().put(KEY, KEY));
        cluster.hasQuorum = false;
        cluster.leader.isMute = true;
        cluster.disconnect(cluster.leader);

        assertEquals(Set.of(3L), readers(SERIALIZABLE));
        cluster.nodes.get(2).isMute = true;
        assertTrue(assertThrows(SteleException.class, () -> get(SERIALIZABLE.withPrefix()))
                .isTransient());
    }

    @Test
    void shouldEndReadsAtTheirTimeoutAndOnClosing() {
        connect(cluster.context().answerTimeout(Duration.ofHours(1)));
        cluster.nodes.forEach(node -> node.isMute = true);
        var patient = client.kv().get(KEY);
        var hasty = client.kv().withTimeout(Duration.ofMillis(30)).get(KEY);

        assertEquals(
                ErrorCode.DEADLINE_EXCEEDED,
                assertThrows(SteleException.class, () -> cluster.join(hasty)).code());
        client.close();
        assertEquals(
                ErrorCode.CANCELLED,
                assertThrows(SteleException.class, () -> cluster.join(patient)).code());
    }

    @Test
    void shouldNeverReturnAnOldRevision() {
        for (int seed = 0; seed < Tier.count(10, 100); seed++) {
            cluster = new ModelCluster(3 + seed % 3, seed);
            connect(cluster.context().requestTimeout(Duration.ofMinutes(5)).inFlightMax(seed % 4 == 0 ? 2 : 100));
            seenRevision = 0;
            List<CompletableFuture<Boolean>> checks = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                disturb(cluster.random);
                checks.add(checkedGet(cluster.random.nextBoolean()));
                cluster.park(cluster.random.nextLong(3) * 7 * MS);
            }
            cluster.nodes.forEach(cluster::heal);

            assertTrue(checks.stream().allMatch(cluster::join), "seed " + seed);
            assertEquals(0, client.restoreCount(), "seed " + seed);
            assertEquals(0, client.statistics().bytesInFlight(), "seed " + seed);
        }
    }

    private CompletableFuture<Boolean> checkedGet(boolean isSerializable) {
        long revisionMin = isSerializable ? seenRevision : cluster.leader.revision;
        return client.kv()
                .get(KEY, isSerializable ? SERIALIZABLE : LINEARIZABLE)
                .thenApply(result -> {
                    seenRevision = Math.max(seenRevision, result.header().revision());
                    return result.header().revision() >= revisionMin;
                });
    }

    private void disturb(SplittableRandom random) {
        Node node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        int kind = random.nextInt(100);
        switch (kind) {
            case 0 -> cluster.elect(node.id - 1);
            case 1 -> cluster.disconnect(node);
            case 2, 3, 4 -> node.lags = true;
            case 5, 6, 7 -> node.delayNs = random.nextLong(MS, random.nextInt(5) == 0 ? 300 * MS : 15 * MS);
            default -> {
                if (kind < 20) {
                    cluster.heal(node);
                } else if (kind < 50) {
                    cluster.write();
                }
            }
        }
    }
}
