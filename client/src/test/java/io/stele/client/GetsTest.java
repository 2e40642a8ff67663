package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import io.stele.protocol.codec.ErrorCode;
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
final class GetsTest {
    private static final Bytes KEY = Bytes.of("k");
    private static final GetOptions LINEARIZABLE = GetOptions.DEFAULT;
    private static final GetOptions SERIALIZABLE = GetOptions.DEFAULT.withSerializable();

    private ModelCluster cluster = new ModelCluster(3, 1);
    private SteleClient client;
    private long seenRevision;

    private void connect(ClientContext context) {
        client = SteleClient.connect(context.memoryMax(1 << 30));
        get(LINEARIZABLE);
        cluster.park(60_000 * MS);
        cluster.readIndexCount = 0;
        cluster.confirmationCount = 0;
        cluster.valueCount = 0;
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

    private long durationNs(GetOptions options) {
        long startNs = cluster.nanoTime();
        get(options);
        return cluster.nanoTime() - startNs;
    }

    @Test
    void shouldTakeOneRoundTripToTheLeaderAlsoAfterAQuietSpell() {
        for (int size : new int[] {2, 3, 5}) {
            cluster = new ModelCluster(size, size);
            connect(cluster.context());
            long startNs = cluster.nanoTime();
            assertEquals(Set.of(1L), readers(LINEARIZABLE));
            assertEquals(Set.of(1L), readers(SERIALIZABLE));
            assertEquals(800 * 20 * MS, cluster.nanoTime() - startNs);
            assertEquals(0, cluster.readIndexCount + cluster.confirmationCount);
        }
    }

    @Test
    void shouldShareProbesAmongReadsThatBeginTogether() {
        connect(cluster.context());
        get(LINEARIZABLE);
        int before = probeCount();
        cluster.join(CompletableFuture.allOf(
                Stream.generate(() -> client.kv().get(KEY)).limit(500).toArray(CompletableFuture<?>[]::new)));

        assertEquals(before + 3, probeCount());
    }

    @Test
    void shouldLetTheFirstMajorityDecide() {
        List<Consumer<Node>> faults =
                List.of(node -> node.isMute = true, node -> node.lags = true, node -> node.delayNs = 300 * MS);
        for (Consumer<Node> fault : faults) {
            cluster = new ModelCluster(5, 1);
            connect(cluster.context());
            cluster.nodes.subList(1, 3).forEach(fault);
            for (int i = 0; i < 100; i++) {
                cluster.write();
                assertEquals(20 * MS, durationNs(LINEARIZABLE));
            }
            assertEquals(0, cluster.readIndexCount + cluster.confirmationCount);
        }
    }

    @Test
    void shouldAskTheLeaderWithoutDataWhileNoMajorityAnswers() {
        connect(cluster.context());
        cluster.nodes.subList(1, 3).forEach(node -> node.isMute = true);

        assertEquals(65 * MS, durationNs(LINEARIZABLE), "the first sweep, and a round trip through the quorum");
        assertEquals(1, cluster.confirmationCount);
        assertEquals(40 * MS, durationNs(LINEARIZABLE));
        assertEquals(2, cluster.valueCount);

        cluster.nodes.forEach(cluster::heal);
        readers(LINEARIZABLE);
        assertEquals(20 * MS, durationNs(LINEARIZABLE));
        assertEquals(0, client.statistics().retries());
    }

    @Test
    void shouldAskTheLeaderAtOnceForAGetWithAShortTimeout() {
        connect(cluster.context());
        cluster.nodes.subList(1, 3).forEach(node -> node.isMute = true);
        long startNs = cluster.nanoTime();

        cluster.join(client.kv().withTimeout(Duration.ofMillis(41)).get(KEY));

        assertEquals(40 * MS, cluster.nanoTime() - startNs);
    }

    @Test
    void shouldNeedNoLongerTimeoutThanAPutWhenTheMajorityOfProbesVanishes() {
        for (int seed = 0; seed < 50; seed++) {
            cluster = new ModelCluster(3, seed);
            long delayNs = cluster.random.nextLong(MS, 50 * MS);
            cluster.nodes.forEach(node -> node.delayNs = delayNs);
            connect(cluster.context().answerTimeout(Duration.ofSeconds(5)));
            get(LINEARIZABLE);
            for (Node node : cluster.nodes.subList(1, 3)) {
                node.isMute = true;
                node.peerDelayNs = cluster.random.nextLong(MS, 800 * MS);
            }
            KvClient kv = client.kv().withTimeout(Duration.ofNanos(2 * delayNs + cluster.quorumNs()));
            var get = kv.get(KEY).handle((result, failure) -> failure);

            cluster.join(kv.put(KEY, KEY));
            assertNull(cluster.join(get), "seed " + seed);
        }
    }

    @Test
    void shouldLeaveTheConfirmationToALeaderThatIsQuickerThanTheProbes() {
        cluster.nodes.subList(1, 3).forEach(node -> node.delayNs = 100 * MS);
        connect(cluster.context());
        get(LINEARIZABLE);

        for (int i = 0; i < 100; i++) {
            assertEquals(40 * MS, durationNs(LINEARIZABLE));
        }
    }

    @Test
    void shouldFetchAgainOnlyAfterAChangeOfTheTerm() {
        connect(cluster.context());
        cluster.elect(1);
        cluster.write();

        assertEquals(cluster.leader.revision, get(LINEARIZABLE).revision());
        assertEquals(2, cluster.valueCount);
    }

    @Test
    void shouldLeaveADeposedLeaderThatAnswersOnlyOnItsIoThreads() {
        connect(cluster.context());
        cluster.leader.hangs = true;
        cluster.elect(1);
        List<CompletableFuture<GetResult>> gets = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            gets.add(client.kv().withTimeout(Duration.ofSeconds(1)).get(KEY));
            cluster.park(10 * MS);
        }

        gets.forEach(get -> assertEquals(2, cluster.join(get).header().raftTerm()));
    }

    @Test
    void shouldKeepSerializableGetsWithANearMemberThatHasTheClientsRevision() {
        Node near = cluster.nodes.get(2);
        near.delayNs = MS;
        connect(cluster.context());
        assertEquals(Set.of(3L), readers(SERIALIZABLE));
        assertEquals(Set.of(1L), readers(LINEARIZABLE));

        near.lags = true;
        cluster.join(client.kv().put(KEY, KEY));
        assertEquals(Set.of(1L), readers(SERIALIZABLE));
        assertEquals(0, client.statistics().retries());

        cluster.heal(near);
        readers(SERIALIZABLE);
        assertEquals(Set.of(3L), readers(SERIALIZABLE));
    }

    @Test
    void shouldMoveSerializableGetsFromAMemberThatIsSlowOrBehindOrFails() {
        List<Consumer<Node>> faults = List.of(
                node -> node.isMute = true,
                node -> node.lags = true,
                node -> node.delayNs = 100 * MS,
                node -> node.deniesReads = true);
        for (Consumer<Node> fault : faults) {
            cluster = new ModelCluster(3, 1);
            cluster.nodes.get(2).delayNs = MS;
            connect(cluster.context());
            assertEquals(3, get(SERIALIZABLE).memberId());

            fault.accept(cluster.nodes.get(2));
            cluster.write();
            readers(SERIALIZABLE);

            assertEquals(Set.of(1L), readers(SERIALIZABLE));
        }
    }

    @Test
    void shouldMoveSerializableGetsFromAMemberThatAnswersOnlyProbes() {
        Node near = cluster.nodes.get(2);
        near.delayNs = MS;
        connect(cluster.context());
        assertEquals(3, get(SERIALIZABLE).memberId());

        near.dropsReads = true;
        List<CompletableFuture<GetResult>> gets = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            gets.add(client.kv().withTimeout(Duration.ofSeconds(1)).get(KEY, SERIALIZABLE));
            cluster.park(10 * MS);
        }

        gets.forEach(get -> assertEquals(1, cluster.join(get).header().memberId()));
    }

    @Test
    void shouldReportAnErrorOnlyOnceItIsConfirmed() {
        connect(cluster.context());
        cluster.leader.deniesReads = true;
        assertEquals(
                ErrorCode.PERMISSION_DENIED,
                assertThrows(SteleException.class, () -> get(LINEARIZABLE)).code());
        assertEquals(0, client.statistics().retries());

        cluster.elect(1);
        assertEquals(2, get(LINEARIZABLE).raftTerm());
    }

    @Test
    void shouldDialNoOtherMemberWithoutNeed() {
        connect(cluster.context().cluster(false));
        connect(cluster.context().spreadReads(false));
        client = SteleClient.connect(cluster.context());
        get(LINEARIZABLE);

        assertEquals(0, cluster.nodes.get(2).dialCount);
        assertEquals(0, probeCount());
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
            assertEquals(0, client.core.dispatcher.budget.usedBytes(), "seed " + seed);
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
