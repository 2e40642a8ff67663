package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** On which connections a client's watches travel, and what their moves cost, in virtual time. */
final class CarriedWatchesTest {
    private static final long SECOND = 1000 * MS;

    private final List<Listener> listeners = new ArrayList<>();
    private ModelCluster cluster;
    private SteleClient client;
    private Node home;

    private static final class Listener implements WatchListener {
        final List<Long> revisions = new ArrayList<>();
        long createdAt;
        int disconnectionCount;
        WatchEnd end;

        @Override
        public void onCreated(long revision) {
            createdAt = revision;
        }

        @Override
        public void onEvents(WatchEvents batch) {
            batch.events().forEach(event -> revisions.add(event.pair().modRevision()));
        }

        @Override
        public void onDisconnected() {
            disconnectionCount++;
        }

        @Override
        public void onEnd(WatchEnd value) {
            end = value;
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Tier.count(6, 100));
    }

    /** Starts a client with a watch of each kind of listener. Every other one also has a lease. */
    private void start(long seed) {
        cluster = new ModelCluster(3, seed);
        listeners.clear();
        client = SteleClient.connect(cluster.lightContext().endpoints("127.0.0.1:3"));
        watch(WatchOptions.DEFAULT);
        watch(WatchOptions.DEFAULT.withNonBlockingListener());
        if (seed % 2 == 0) {
            client.lease().keepAlive(1, why -> {});
        }
        home = member();
        cluster.park(cluster.random.nextLong(SECOND, 10 * SECOND));
        assertEquals(1, dialCount());
    }

    private Watch watch(WatchOptions options) {
        Listener listener = new Listener();
        listeners.add(listener);
        return client.watch(Bytes.of("k"), options, listener);
    }

    private Node member() {
        return cluster.nodes.get(
                (int) cluster.join(client.kv().get("k")).header().memberId() - 1);
    }

    private int dialCount() {
        return cluster.nodes.stream().mapToInt(node -> node.dialCount).sum();
    }

    private long connectionCount() {
        return cluster.nodes.stream().mapToLong(cluster::connectionCount).sum();
    }

    private void writeFor(long seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.write();
            cluster.park(SECOND);
        }
    }

    private void assertEachEventOnce() {
        for (Listener listener : listeners) {
            assertNull(listener.end);
            assertEquals(
                    LongStream.rangeClosed(listener.createdAt + 1, cluster.leader.revision)
                            .boxed()
                            .toList(),
                    listener.revisions);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNeedOneHandshakeToLeaveAMemberAndOneToGoHome(long seed) {
        List<Consumer<Node>> faults = List.of(
                node -> {
                    node.isDown = true;
                    cluster.disconnect(node);
                },
                node -> node.isMute = true,
                node -> cluster.cutOff(node));
        for (Consumer<Node> fault : faults) {
            start(seed);
            cluster.nodes.forEach(node -> node.handshakeNs = cluster.random.nextLong(2 * SECOND));

            fault.accept(home);
            writeFor(12);
            assertEachEventOnce();
            assertEquals(2, dialCount());
            assertNotEquals(home, member());

            cluster.heal(home);
            listeners.forEach(listener -> listener.disconnectionCount = 0);
            writeFor(70);
            assertEachEventOnce();
            assertEquals(3, dialCount());
            assertEquals(1, cluster.connectionCount(home));
            assertEquals(1, connectionCount());
            listeners.forEach(listener -> assertEquals(0, listener.disconnectionCount));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldHaveTheirOwnConnectionsOnlyWhileEventsOrRepliesAreHeavy(long seed) {
        start(seed);
        cluster.valueLength = 300_000;
        for (int i = 0; i < 5; i++) {
            if (seed % 3 == 0) {
                member();
            } else {
                cluster.write();
            }
        }
        cluster.park(5 * SECOND);
        cluster.valueLength = 0;
        assertEquals(3, cluster.connectionCount(home));

        writeFor(90);
        assertEquals(1, connectionCount());
        assertEquals(3, dialCount());
        assertEachEventOnce();
        listeners.forEach(listener -> assertEquals(0, listener.disconnectionCount));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldStayAtHomeWhileTheRequestsFollowTheLeader(long seed) {
        start(seed);
        for (int election = 0; election < 3; election++) {
            cluster.elect(cluster.random.nextInt(3));
            cluster.nodes.forEach(cluster::heal);
            for (int i = 0; i < 200; i++) {
                cluster.join(client.kv().put("k", "v"));
            }
            assertEquals(cluster.leader == home ? 1 : 2, connectionCount());
            assertEquals(1, cluster.connectionCount(home));
        }
        cluster.park(SECOND);
        assertEachEventOnce();
        assertEquals(1, home.dialCount);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveNoWatchOnTheMemberOnceTheyAreClosed(long seed) {
        start(seed);
        for (int i = 0; i < 600; i++) {
            watch(WatchOptions.DEFAULT);
        }
        cluster.park(cluster.random.nextLong(100 * MS)); // some are still being created

        client.watches.beginClose();
        cluster.park(5 * SECOND);

        assertEquals(0, cluster.watchCount());
        assertEquals(home, member());
        assertEquals(1, dialCount());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDeliverEachEventOnceAndEndOnOneConnectionWhateverHappens(long seed) {
        start(seed);
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            Node node = cluster.nodes.get(cluster.random.nextInt(3));
            switch (cluster.random.nextInt(30)) {
                case 0 -> cluster.disconnect(node);
                case 1 -> cluster.cutOff(node);
                case 2 -> cluster.forgetConnections();
                case 3 -> node.handshakeNs = cluster.random.nextLong(2 * SECOND);
                case 4 -> watch(WatchOptions.DEFAULT);
                case 5 -> client.connections.traffic.add(cluster.random.nextLong(1_200_000), cluster.nanoTime());
                case 6 -> reads.add(client.kv().get("k"));
                case 7, 8, 9, 10, 11 -> cluster.heal(node);
                default -> cluster.write();
            }
            cluster.park(cluster.random.nextLong(cluster.random.nextBoolean() ? 30 * MS : 4 * SECOND));
        }
        cluster.nodes.forEach(cluster::heal);
        writeFor(240);

        assertTrue(reads.stream().allMatch(CompletableFuture::isDone));
        assertEachEventOnce();
        assertEquals(1, connectionCount());
        assertEquals(listeners.size(), cluster.watchCount());
    }
}
