package io.stele.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateCheck;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.index.IndexCatalog;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.model.Request;
import io.stele.machine.record.TreeIds;
import io.stele.transport.ApiError;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Label indexes in a cluster of complete nodes. */
class IndexClusterTest {
    private static final int KEY_COUNT = 300;
    /** So many labels that the keys need several slices. */
    private static final String OTHER_LABELS =
            IntStream.range(0, 30).mapToObj(i -> ",\"n" + i + "\":\"v\"").collect(Collectors.joining());

    @Test
    void shouldFinishABuildUnderANewLeaderAndPassTheIndexOnInASnapshot() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member first = leaderAtLevelTwo(cluster);
            fill(first);
            assertEquals("ok", ask(first, IndexRequests.create("pods", "p/")));
            cluster.until("a slice", () -> indexedCount(first) > 0);
            assertTrue(indexedCount(first) < KEY_COUNT);
            first.kill();
            SimCluster.Member second = cluster.leader();
            cluster.until("built", () -> catalog(second).building() == null && indexedCount(second) == KEY_COUNT);
            first.start();
            cluster.until("caught up", () -> indexedCount(first) == KEY_COUNT);

            assertEquals("ok", second.change(2, 0, "http://m4:2380"));
            SimCluster.Member learner = cluster.join("m4", second.idOf("m4"));
            cluster.until("installed", () -> indexedCount(learner) == KEY_COUNT);
            assertTrue(learner.node.machine().installedIndex() > 0);
            for (SimCluster.Member member : cluster.members) {
                int flags = member == learner ? IndexRequests.SERIALIZABLE : 0;
                assertEquals(value(7), ask(member, IndexRequests.select("p/", "p0", "id=7", 0, 0, flags)));
                assertEquals(List.of(), StateCheck.run(member.node.machine()));
            }

            assertEquals("ok", ask(first, IndexRequests.drop("pods")));
            cluster.until(
                    "purged",
                    () -> cluster.members.stream()
                            .allMatch(member -> catalog(member).byteCount() == 0));
        }
    }

    @Test
    void shouldOpenAWatchOnAMemberThatHasNotAppliedTheIndexYet() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = leaderAtLevelTwo(cluster);
            SimCluster.Member behind = cluster.follower();
            behind.stop();
            assertEquals("ok", ask(leader, IndexRequests.create("pods", "p/")));
            behind.start();
            assertEquals("ok", ask(behind, IndexRequests.watch("p/", "p0", "app")));
            assertTrue(
                    ask(behind, IndexRequests.watch("q/", "q0", "app")).startsWith(ApiError.RANGE_NOT_INDEXED.text()));
        }
    }

    @Test
    void shouldWriteNothingOfIndexesAtLevelOne() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = 1)) {
            SimCluster.Member leader = cluster.leader();
            assertEquals("ok", leader.putNow("p/1", value(1)));
            cluster.rounds(500); // members publish their client URLs
            long lastIndex = leader.node.log().lastIndex();
            for (DirectBuffer request : List.of(
                    IndexRequests.create("pods", "p/"),
                    IndexRequests.drop("pods"),
                    IndexRequests.list(),
                    IndexRequests.select("p/", "p0", "id"),
                    IndexRequests.watch("p/", "p0", "id"))) {
                assertTrue(ask(leader, request).startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text()));
            }
            assertEquals(lastIndex, leader.node.log().lastIndex());
            assertEquals(0, leader.node.store().tree(TreeIds.INDEXES).entryCount());
        }
    }

    @Test
    void shouldPauseABuildAtTheQuotaAndStillDropTheIndex() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR, 448 * 1024)) {
            SimCluster.Member member = leaderAtLevelTwo(cluster);
            fill(member);
            assertEquals("ok", ask(member, IndexRequests.create("pods", "p/")));
            cluster.until("alarm", () -> member.node.machine().alarms().isRaised(AlarmTable.NO_SPACE));
            cluster.rounds(500);
            assertTrue(indexedCount(member) < KEY_COUNT);
            assertEquals(value(299), ask(member, IndexRequests.select("p/", "p0", "id=299")));
            assertEquals(ApiError.NO_SPACE.text(), ask(member, IndexRequests.create("more", "q/")));
            assertEquals("ok", ask(member, IndexRequests.drop("pods")));
            cluster.until("purged", () -> catalog(member).byteCount() == 0);
        }
    }

    @Test
    void shouldDeleteKeysAndDropTheIndexOnAFullDisk() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member member = leaderAtLevelTwo(cluster);
            cluster.reserveBytes = 2 * 1024 * 1024;
            member.stop();
            member.start();
            assertEquals("ok", ask(cluster.leader(), IndexRequests.create("pods", "p/")));
            fill(member);
            member.disk.quota(member.disk.usedBytes() + 2560 * 1024);
            cluster.until("the disk is full, because the index raises the reserve", member.node::isOutOfSpace);
            assertEquals(ApiError.NO_SPACE.text(), member.putNow("p/more", value(0)));
            assertEquals("ok", ask(member, AuthRequests.of(Request.delete("p/7"))));
            assertEquals("none", ask(member, IndexRequests.select("p/", "p0", "id=7")));
            assertEquals("ok", ask(member, IndexRequests.drop("pods")));
            cluster.until("purged", () -> catalog(member).dropped() == null);
            assertEquals(List.of(), StateCheck.run(member.node.machine()));
        }
    }

    private static SimCluster.Member leaderAtLevelTwo(SimCluster cluster) {
        cluster.until(
                "level 2",
                () -> cluster.members.stream()
                        .allMatch(member -> member.node.machine().featureLevel() >= FeatureLevel.INDEXES));
        return cluster.leader();
    }

    private static void fill(SimCluster.Member member) {
        for (int i = 0; i < KEY_COUNT; i++) {
            assertEquals("ok", member.putNow("p/" + i, value(i)));
        }
    }

    private static String value(int id) {
        return "{\"l\":{\"id\":\"" + id + "\"" + OTHER_LABELS + "}}";
    }

    private static String ask(SimCluster.Member member, DirectBuffer request) {
        return member.sendNow(request, request.capacity());
    }

    private static IndexCatalog catalog(SimCluster.Member member) {
        return member.node.machine().indexes().catalog();
    }

    private static long indexedCount(SimCluster.Member member) {
        return catalog(member).all().stream()
                .mapToLong(catalog(member)::indexedCount)
                .sum();
    }
}
