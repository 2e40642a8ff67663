package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where light and busy clients connect, in virtual time. A round trip takes 20 ms. */
final class HomeMemberTest {
    private static final long SECOND = 1000 * MS;
    private static final int FLEET_SIZE = 60;

    private final List<CompletableFuture<?>> requests = new ArrayList<>();
    private final List<LeaseKeeping> leases = new ArrayList<>();
    private ModelCluster cluster;
    private String name;

    private void forEachSeed(IntConsumer run) {
        for (int seed = 0; seed < Tier.count(6, 40); seed++) {
            name = "seed " + seed;
            cluster = new ModelCluster(seed % 4 == 3 ? 5 : 3, seed);
            requests.clear();
            leases.clear();
            run.accept(seed);
        }
    }

    private ClientContext context() {
        ClientContext context = cluster.lightContext().memoryMax(1 << 30);
        cluster.nodes.stream().skip(2).forEach(node -> context.endpoints("127.0.0.1:" + node.id));
        return context;
    }

    /** Each client keeps a lease, and reads every few seconds. */
    private void startFleet() {
        for (int i = 0; i < FLEET_SIZE; i++) {
            SteleClient client = SteleClient.connect(context());
            leases.add(client.lease().keepAlive(1, why -> {}));
            readNowAndThen(client);
        }
        cluster.park(30 * SECOND);
    }

    private void readNowAndThen(SteleClient client) {
        cluster.after(cluster.random.nextLong(10 * SECOND), () -> {
            requests.add(client.kv().get("k"));
            readNowAndThen(client);
        });
    }

    private void assertNothingWasLost() {
        List.copyOf(requests).forEach(cluster::join);
        assertTrue(leases.stream().allMatch(LeaseKeeping::isLive), name);
    }

    private List<Long> connections() {
        return cluster.nodes.stream().map(cluster::connectionCount).toList();
    }

    private long connectionCount() {
        return connections().stream().mapToLong(Long::longValue).sum();
    }

    private int dialCount() {
        return cluster.nodes.stream().mapToInt(node -> node.dialCount).sum();
    }

    private void elect(int index, long durationNs) {
        cluster.hasQuorum = false;
        cluster.park(durationNs);
        cluster.elect(index);
        cluster.hasQuorum = true;
        cluster.nodes.stream().filter(node -> !node.isDown).forEach(cluster::heal);
    }

    @Test
    void shouldSpreadAFleetAndKeepItInPlaceThroughElections() {
        forEachSeed(seed -> {
            startFleet();
            List<Long> before = connections();
            assertTrue(
                    before.stream().allMatch(count -> count > 0 && count < FLEET_SIZE * 2 / 3), name + ": " + before);

            for (int i = 0; i < 5; i++) {
                elect(cluster.random.nextInt(cluster.nodes.size()), cluster.random.nextLong(3 * SECOND));
                cluster.park(10 * SECOND);
            }

            assertNothingWasLost();
            assertEquals(before, connections(), name);
            assertEquals(FLEET_SIZE, dialCount(), name);
        });
    }

    /** The first two members, which the clients are given, and the last one are replicas. */
    private void makeReplicas(int seed) {
        cluster = new ModelCluster(6, seed);
        cluster.elect(2);
        cluster.nodes.forEach(cluster::heal);
        Stream.of(0, 1, 5).forEach(index -> cluster.nodes.get(index).isReplica = true);
    }

    @Test
    void shouldKeepAFleetOnItsReplicasAndAwayFromTheVoters() {
        forEachSeed(seed -> {
            makeReplicas(seed);
            for (int i = 0; i < FLEET_SIZE; i++) {
                SteleClient client = SteleClient.connect(cluster.lightContext().memoryMax(1 << 30));
                leases.add(client.lease().keepAlive(1, why -> {}));
                readNowAndThen(client);
            }
            cluster.park(30 * SECOND);
            List<Long> before = connections();
            assertTrue(
                    before.get(0) > 0 && before.get(1) > 0 && before.get(0) + before.get(1) == FLEET_SIZE,
                    name + ": " + before);

            cluster.nodes.get(0).isCutOff = true;
            cluster.park(30 * SECOND);
            assertEquals(0, connections().get(0), name);
            cluster.heal(cluster.nodes.get(0));
            cluster.park(180 * SECOND);

            assertTrue(leases.stream().allMatch(LeaseKeeping::isLive), name);
            assertEquals(before, connections(), name);
            assertEquals(
                    0,
                    cluster.nodes.subList(2, 5).stream()
                            .mapToInt(node -> node.dialCount)
                            .sum(),
                    name);
        });
    }

    @Test
    void shouldStayWithTheOtherReplicasWhenItsOwnAreRemoved() {
        forEachSeed(seed -> {
            makeReplicas(seed);
            for (int i = 0; i < FLEET_SIZE; i++) {
                readNowAndThen(SteleClient.connect(cluster.lightContext().memoryMax(1 << 30)));
            }
            cluster.park(30 * SECOND);
            for (Node node : cluster.nodes.subList(0, 2)) {
                node.isRemoved = true;
                node.isDown = true;
                cluster.disconnect(node);
            }
            cluster.park(180 * SECOND);
            assertEquals(List.of(0L, 0L, 0L, 0L, 0L, (long) FLEET_SIZE), connections(), name);
        });
    }

    @Test
    void shouldDialVotersOnlyIfABusyClientWasGivenNoReplica() {
        forEachSeed(seed -> {
            makeReplicas(seed);
            boolean hasReplicas = seed % 2 == 0;
            cluster.nodes.get(0).isReplica = hasReplicas;
            cluster.nodes.get(1).isReplica = hasReplicas;
            SteleClient client = SteleClient.connect(cluster.lightContext().memoryMax(1 << 30));
            for (int i = 0; i < 3_000; i++) {
                requests.add(client.kv().get("k"));
                cluster.park(MS);
            }
            assertNothingWasLost();
            assertEquals(hasReplicas, cluster.leader.dialCount == 0, name);
            assertEquals(0, cluster.nodes.get(5).dialCount, name);
        });
    }

    @Test
    void shouldStayWithMembersThatAreSlowButInTime() {
        forEachSeed(seed -> {
            startFleet();

            cluster.nodes.forEach(node -> node.delayNs = cluster.random.nextLong(1500 * MS));
            cluster.park(30 * SECOND);

            assertNothingWasLost();
            assertEquals(FLEET_SIZE, dialCount(), name);
        });
    }

    @Test
    void shouldMoveOnlyTheClientsOfALostMemberAndBringThemBack() {
        forEachSeed(seed -> {
            startFleet();
            List<Long> before = connections();
            Node lost = cluster.leader;
            cluster.nodes.forEach(node -> node.handshakeNs = cluster.random.nextLong(3 * SECOND));

            lost.isDown = true;
            cluster.disconnect(lost);
            elect(1, cluster.random.nextLong(SECOND));
            cluster.park(120 * SECOND);
            assertEquals(FLEET_SIZE + before.get(0), dialCount(), name);

            cluster.heal(lost);
            cluster.park(70 * SECOND);
            assertNothingWasLost();
            assertEquals(before, connections(), name);
        });
    }

    @Test
    void shouldDialASecondMemberForKeepAlivesOnlyWhenTheLeaseIsAtRisk() {
        forEachSeed(seed -> {
            cluster.ttl = 60;
            SteleClient client = SteleClient.connect(context());
            leases.add(client.lease().keepAlive(1, why -> {}));
            Node home = cluster.nodes.get(
                    (int) cluster.join(client.kv().get("k")).header().memberId() - 1);
            cluster.park(cluster.random.nextLong(20 * SECOND, 40 * SECOND));

            cluster.nodes.forEach(node -> node.handshakeNs = 15 * SECOND);
            cluster.disconnect(home);
            cluster.park(29 * SECOND);
            assertEquals(2, dialCount(), name);

            cluster.nodes.forEach(node -> node.handshakeNs = 600 * SECOND);
            cluster.nodes.forEach(cluster::disconnect);
            cluster.park(SECOND);
            cluster.nodes.forEach(node -> node.handshakeNs = 0);
            cluster.park(60 * SECOND);
            assertNothingWasLost();
        });
    }

    @Test
    void shouldLeaveAMemberThatCannotServeInTime() {
        List<Consumer<Node>> faults = List.of(
                node -> node.isMute = true,
                node -> node.hangs = true,
                node -> node.isCutOff = true,
                node -> node.dropsReads = true,
                node -> node.isLearner = true);
        for (Consumer<Node> fault : faults) {
            forEachSeed(seed -> {
                startFleet();
                List<Long> before = connections();

                fault.accept(cluster.nodes.get(1));
                cluster.park(100 * SECOND);
                assertNothingWasLost();

                cluster.heal(cluster.nodes.get(1));
                cluster.nodes.get(1).isLearner = false;
                cluster.park(80 * SECOND);
                assertEquals(before, connections(), name);
            });
        }
    }

    @Test
    void shouldLeaveAMemberWithoutALeaderAlsoIfEachCallGivesUpSooner() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());
            long home = cluster.join(client.kv().get("k")).header().memberId();
            cluster.nodes.get((int) home - 1).isCutOff = true;

            for (int i = 0; i < 8; i++) {
                requests.add(client.kv().withTimeout(Duration.ofMillis(200)).get("k"));
                cluster.park((300 * MS) << (seed % 6));
            }

            assertFalse(requests.get(7).isCompletedExceptionally(), name);
        });
    }

    @Test
    void shouldLeaveAReplicaThatIsBehindWithinOneCall() {
        forEachSeed(seed -> {
            makeReplicas(seed);
            SteleClient client = SteleClient.connect(cluster.lightContext());
            long home = cluster.join(client.kv().get("k")).header().memberId();
            cluster.nodes.get((int) home - 1).isCutOff = true;

            cluster.join(client.kv().withTimeout(Duration.ofMillis(300)).get("k"));
        });
    }

    /** Also outside cluster mode, where the endpoint may be a load balancer. */
    @Test
    void shouldDialAgainEverMoreRarelyWhileEveryReplicaIsBehind() {
        forEachSeed(seed -> {
            makeReplicas(seed);
            SteleClient client = SteleClient.connect(cluster.lightContext().cluster(false));
            cluster.join(client.kv().get("k"));
            cluster.nodes.forEach(node -> node.isCutOff = true);

            for (int i = 0; i < 60; i++) {
                requests.add(client.kv().withTimeout(Duration.ofSeconds(1)).get("k"));
                cluster.park(SECOND);
            }

            long steadyCount = 60 * SECOND / (15 * client.connections.silenceLimitNs()); // after four doublings
            // The first dial and the doublings add a few. Without a pause between them, each call would dial.
            assertTrue(dialCount() >= steadyCount && dialCount() <= 2 * steadyCount, name + ": " + dialCount());
            cluster.join(client.kv().get(Bytes.of("k"), GetOptions.DEFAULT.withSerializable()));
        });
    }

    @Test
    void shouldDialAnotherMemberBesideAHandshakeThatStallsButNeverTheSameTwice() {
        forEachSeed(seed -> {
            cluster.nodes.forEach(node -> node.handshakeNs = 4 * SECOND);

            cluster.join(SteleClient.connect(context()).kv().get("k"));
            cluster.park(10 * SECOND);

            assertTrue(cluster.nodes.stream().allMatch(node -> node.dialCount <= 1), name);
            assertEquals(1, connectionCount(), name);
        });
    }

    @Test
    void shouldDialAnotherMemberWithinARequestTimeoutThatIsShorterThanTheAnswerTimeout() {
        forEachSeed(seed -> {
            Node slow = cluster.nodes.get(1);
            slow.handshakeNs = cluster.random.nextLong(400 * MS, 4 * SECOND);

            for (int i = 0; i < FLEET_SIZE; i++) {
                Duration timeout = Duration.ofMillis(cluster.random.nextLong(200, 400));
                SteleClient client = SteleClient.connect(context().requestTimeout(timeout));
                requests.add(client.kv().get("k"));
            }

            assertNothingWasLost();
            assertTrue(slow.dialCount > 0, name);
        });
    }

    @Test
    void shouldFollowTheLeaderOnlyWhileBusy() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());
            long home = cluster.join(client.kv().get("k")).header().memberId();

            for (int election = 0; election < 3; election++) {
                for (int i = 0; i < 60; i++) {
                    cluster.join(client.kv().get("k"));
                }
                long startNs = cluster.nanoTime();
                assertEquals(
                        cluster.leader.id,
                        cluster.join(client.kv().get("k")).header().memberId(),
                        name);
                assertEquals(20 * MS, cluster.nanoTime() - startNs, name);
                elect(cluster.random.nextInt(cluster.nodes.size()), 100 * MS);
            }

            cluster.park(90 * SECOND);
            assertEquals(1, connectionCount(), name);
            assertEquals(home, cluster.join(client.kv().get("k")).header().memberId(), name);
        });
    }

    @Test
    void shouldKeepTheOrderOfWritesWhenItBecomesBusy() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());
            cluster.join(client.kv().get("k"));

            for (int i = 0; i < 600; i++) {
                requests.add(client.kv().put("k", "v".repeat(i)));
                cluster.park(cluster.random.nextLong(2 * MS));
            }

            requests.forEach(cluster::join);
            assertTrue(cluster.leader.putCount > 0, name);
            assertEquals(cluster.putLengths.stream().sorted().toList(), cluster.putLengths, name);
        });
    }

    @Test
    void shouldStayLightThroughAShortBurstAndOccasionalRequests() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());

            Stream.generate(() -> client.kv().get("k")).limit(50).toList().forEach(cluster::join);
            for (int i = 0; i < 500; i++) {
                cluster.park(cluster.random.nextLong(SECOND));
                cluster.join(client.kv().get("k"));
            }

            assertEquals(1, dialCount(), name);
        });
    }

    @Test
    void shouldStayAtHomeUnderLoadIfAskedTo() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context().followLeader(false));

            Stream.generate(() -> client.kv().get("k")).limit(1000).toList().forEach(cluster::join);
            cluster.park(5 * SECOND);

            assertEquals(1, dialCount(), name);
        });
    }

    @Test
    void shouldHaveNoTimersButThoseOfKeepAlivesWhileIdle() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());
            cluster.join(client.kv().get("k"));
            cluster.park(SECOND);
            assertEquals(1, cluster.timerCount(), name);

            client.lease().keepAlive(1, why -> {});
            cluster.park(12 * SECOND);
            assertEquals(2, cluster.timerCount(), name);
        });
    }

    @Test
    void shouldFailARequestOnTimeThatWaitsForAConnection() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(context());
            cluster.join(client.kv().get("k"));
            cluster.nodes.forEach(node -> node.isDown = true);
            cluster.nodes.forEach(cluster::disconnect);
            requests.add(client.kv().get("patient"));
            cluster.park(100 * MS);

            long timeoutNs = cluster.random.nextLong(MS, 3 * SECOND);
            CompletableFuture<?> get =
                    client.kv().withTimeout(Duration.ofNanos(timeoutNs)).get("k");
            cluster.park(timeoutNs - MS);
            assertFalse(get.isDone(), name);
            cluster.park(25 * MS);
            assertTrue(get.isCompletedExceptionally(), name);
        });
    }

    @Test
    void shouldReplaceAForgottenConnectionToASingleEndpoint() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(cluster.lightContext().cluster(false));
            for (int round = 1; round <= 3; round++) {
                cluster.join(client.kv().get("k"));
                cluster.park(cluster.random.nextLong(600 * SECOND));

                cluster.forgetConnections();
                long startNs = cluster.nanoTime();
                cluster.join(client.kv().get("k"));

                assertTrue(cluster.nanoTime() - startNs < SECOND, name);
                assertEquals(1 + round, cluster.leader.dialCount, name);
                assertEquals(1, connectionCount(), name);
            }
        });
    }

    @Test
    void shouldKeepTheConnectionToASingleEndpointThatIsOnlySlow() {
        forEachSeed(seed -> {
            SteleClient client = SteleClient.connect(cluster.lightContext().cluster(false));
            cluster.join(client.kv().get("k"));

            cluster.nodes.forEach(node -> node.peerDelayNs = cluster.random.nextLong(4 * SECOND));
            cluster.join(client.kv().get("k"));
            assertEquals(1, dialCount(), name);

            cluster.leader.delayNs = cluster.random.nextLong(300 * MS, 900 * MS);
            cluster.join(client.kv().get(Bytes.of("k"), GetOptions.DEFAULT.withSerializable()));
            cluster.park(5 * SECOND);
            assertEquals(0, client.statistics().retries(), name);
            assertEquals(1, connectionCount(), name);
        });
    }
}
