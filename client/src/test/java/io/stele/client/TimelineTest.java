package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import io.stele.protocol.TimelineMark;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** When a client takes the history for changed, in virtual time. No change here lowers the revision. */
final class TimelineTest {
    private static final long SECOND = 1000 * MS;
    private static final long ETCD_ID = 7;
    private static final long STELE_ID = 8;

    private ModelCluster cluster;
    private SteleClient client;
    private LeaseKeeping lease;

    static LongStream seeds() {
        return LongStream.range(0, Tier.count(6, 60));
    }

    private static TimelineMark mark(long timelineId) {
        return new TimelineMark(timelineId, 0, 0, false);
    }

    private void start(long seed, TimelineMark timeline) {
        cluster = new ModelCluster(3, seed);
        cluster.nodes.forEach(node -> node.timeline = timeline);
        client = SteleClient.connect(cluster.lightContext().followLeader(seed % 3 == 0));
        lease = client.lease().keepAlive(1, why -> {});
        cluster.join(client.kv().put("k", "v"));
        cluster.park(SECOND);
    }

    private void restart(Consumer<Node> change) {
        cluster.nodes.forEach(change);
        cluster.nodes.forEach(cluster::disconnect);
    }

    /** The count has to be right when the application gets its first reply. */
    private void assertRestores(long count) {
        long atFirstReply = cluster.join(client.kv().get("k").thenApply(result -> client.restoreCount()));
        assertEquals(count, atFirstReply);
        cluster.park(90 * SECOND);
        assertEquals(count, client.restoreCount());
        assertEquals(count == 0, lease.isLive());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNoticeARecoveryThatKeepsTheClusterId(long seed) {
        start(seed, seed % 2 == 0 ? mark(1) : mark(TimelineMark.LEGACY_TIMELINE_ID));
        restart(node -> {});
        assertRestores(0);

        restart(node -> node.timeline = mark(2));
        assertRestores(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLearnATimelineThatItsMemberNamesOnlyLater(long seed) {
        start(seed, seed % 2 == 0 ? TimelineMark.PENDING : mark(0));
        cluster.nodes.forEach(node -> node.timeline = mark(1));
        assertRestores(0);

        restart(node -> node.timeline = TimelineMark.PENDING);
        cluster.park(SECOND);
        assertEquals(0, client.restoreCount());
        cluster.nodes.forEach(node -> node.timeline = mark(2));
        assertRestores(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSeeNoChangeInARollingUpgradeFromMembersThatNameNoTimeline(long seed) {
        start(seed, TimelineMark.UNKNOWN);
        for (int i = 0; i < 10; i++) {
            Node node = cluster.nodes.get(cluster.random.nextInt(3));
            node.timeline = cluster.random.nextBoolean() ? mark(1) : TimelineMark.UNKNOWN;
            cluster.disconnect(node);
            assertRestores(0);
        }
    }

    private void takeOver(long seed, long etcdId, long missedCount) {
        start(seed, TimelineMark.UNKNOWN);
        restart(node -> {
            node.clusterId = STELE_ID;
            node.timeline = TimelineMark.PENDING;
        });
        cluster.park(seed % 2 * SECOND);
        TimelineMark served = new TimelineMark(1, cluster.leader.revision - missedCount, etcdId, false);
        cluster.write();
        cluster.nodes.forEach(node -> node.timeline = served);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEverythingThroughATakeOverOfAllThatItHasSeen(long seed) {
        takeOver(seed, ETCD_ID, 0);
        assertRestores(0);

        restart(node -> node.timeline = mark(2));
        assertRestores(1);
    }

    @Test
    void shouldNoticeATakeOverThatLacksAWriteOrIsOfAnotherEtcd() {
        takeOver(0, ETCD_ID, 1);
        assertRestores(1);
        takeOver(0, ETCD_ID + 100, 0);
        assertRestores(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldReturnToASupersededTimelineOnlyIfThatHasAQuorum(long seed) {
        start(seed, mark(1));
        restart(node -> node.timeline = mark(2));
        assertRestores(1);
        LeaseKeeping later = client.lease().keepAlive(2, why -> {});

        for (Node lost : cluster.nodes.subList(1, 3)) {
            lost.timeline = mark(1);
            lost.isCutOff = true;
        }
        for (int i = 0; i < 5; i++) {
            restart(node -> {});
            assertRestores(1);
        }
        assertTrue(later.isLive());

        cluster.nodes.forEach(cluster::heal);
        restart(node -> node.timeline = mark(1));
        assertRestores(2);
    }
}
