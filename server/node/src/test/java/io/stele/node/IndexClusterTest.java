package io.stele.node;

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
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Label indexes in a cluster of complete nodes. */
class IndexClusterTest {
    private static final int KEY_COUNT = 300;
    /** So many labels that the keys need several slices. */
    private static final String OTHER_LABELS =
            IntStream.range(0, 30).mapToObj(i -> ",\"n" + i + "\":\"v\"").collect(Collectors.joining());

    @AutoClose
    private SimCluster cluster;

    @Test
    @Tag("slow")
    void shouldFinishABuildUnderANewLeaderAndPassTheIndexOnInASnapshot() {
        cluster = new SimCluster(3);
        Member first = leaderAtLevelTwo();
        fill(first);
        assertEquals("ok", first.sendNow(IndexRequests.create("pods", "p/")));
        cluster.until("a slice", () -> indexedCount(first) > 0);
        assertTrue(indexedCount(first) < KEY_COUNT);
        first.kill();
        Member second = cluster.leader();
        cluster.until("built", () -> catalog(second).building() == null && indexedCount(second) == KEY_COUNT);
        first.start();
        cluster.until("caught up", () -> indexedCount(first) == KEY_COUNT);

        assertEquals("ok", second.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        Member learner = cluster.join("m4", second.idOf("m4"));
        cluster.until("installed", () -> indexedCount(learner) == KEY_COUNT);
        assertTrue(learner.machine().installedIndex() > 0);
        for (Member member : cluster.members) {
            int flags = member == learner ? IndexRequests.SERIALIZABLE : 0;
            assertEquals(value(7), member.sendNow(IndexRequests.select("p/", "p0", "id=7", 0, 0, flags)));
            assertEquals(List.of(), StateCheck.run(member.machine()));
        }

        assertEquals("ok", first.sendNow(IndexRequests.drop("pods")));
        cluster.until(
                "purged",
                () -> cluster.members.stream()
                        .allMatch(member -> catalog(member).byteCount() == 0));
    }

    @Test
    void shouldOpenAWatchOnAMemberThatHasNotAppliedTheIndexYet() {
        cluster = new SimCluster(3);
        Member leader = leaderAtLevelTwo();
        Member behind = cluster.follower();
        behind.stop();
        assertEquals("ok", leader.sendNow(IndexRequests.create("pods", "p/")));
        behind.start();
        assertEquals("ok", behind.sendNow(IndexRequests.watch("p/", "p0", "app")));
        assertTrue(
                behind.sendNow(IndexRequests.watch("q/", "q0", "app")).startsWith(ApiError.RANGE_NOT_INDEXED.text()));
    }

    @Test
    void shouldWriteNothingOfIndexesAtLevelOne() {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = 1);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("p/1", value(1)));
        cluster.rounds(500); // members publish their client URLs
        long lastIndex = leader.node.log().lastIndex();
        for (DirectBuffer request : List.of(
                IndexRequests.create("pods", "p/"),
                IndexRequests.drop("pods"),
                IndexRequests.list(),
                IndexRequests.select("p/", "p0", "id"),
                IndexRequests.watch("p/", "p0", "id"))) {
            assertTrue(leader.sendNow(request).startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text()));
        }
        assertEquals(lastIndex, leader.node.log().lastIndex());
        assertEquals(0, leader.node.store().tree(TreeIds.INDEXES).entryCount());
    }

    @Test
    void shouldPauseABuildAtTheQuotaAndStillDropTheIndex() {
        cluster = new SimCluster(1, SimPeerFaults.FAIR, 448 * 1024);
        Member member = leaderAtLevelTwo();
        fill(member);
        assertEquals("ok", member.sendNow(IndexRequests.create("pods", "p/")));
        cluster.until("alarm", () -> member.machine().alarms().isRaised(AlarmTable.NO_SPACE));
        cluster.rounds(500);
        assertTrue(indexedCount(member) < KEY_COUNT);
        assertEquals(value(299), member.sendNow(IndexRequests.select("p/", "p0", "id=299")));
        assertEquals(ApiError.NO_SPACE.text(), member.sendNow(IndexRequests.create("more", "q/")));
        assertEquals("ok", member.sendNow(IndexRequests.drop("pods")));
        cluster.until("purged", () -> catalog(member).byteCount() == 0);
    }

    @Test
    void shouldDeleteKeysAndDropTheIndexOnAFullDisk() {
        cluster = new SimCluster(1);
        Member member = leaderAtLevelTwo();
        cluster.reserveBytes = 2 * 1024 * 1024;
        member.restart();
        assertEquals("ok", cluster.leader().sendNow(IndexRequests.create("pods", "p/")));
        fill(member);
        member.host.fillDisk(2560 * 1024);
        cluster.until("the disk is full, because the index raises the reserve", member.node::isOutOfSpace);
        assertEquals(ApiError.NO_SPACE.text(), member.putNow("p/more", value(0)));
        assertEquals("ok", member.sendNow(AuthRequests.of(Request.delete("p/7"))));
        assertEquals("none", member.sendNow(IndexRequests.select("p/", "p0", "id=7")));
        assertEquals("ok", member.sendNow(IndexRequests.drop("pods")));
        cluster.until("purged", () -> catalog(member).dropped() == null);
        assertEquals(List.of(), StateCheck.run(member.machine()));
    }

    private Member leaderAtLevelTwo() {
        cluster.until(
                "level 2",
                () -> cluster.members.stream()
                        .allMatch(member -> member.machine().featureLevel() >= FeatureLevel.INDEXES));
        return cluster.leader();
    }

    private static void fill(Member member) {
        for (int i = 0; i < KEY_COUNT; i++) {
            assertEquals("ok", member.putNow("p/" + i, value(i)));
        }
    }

    private static String value(int id) {
        return "{\"l\":{\"id\":\"" + id + "\"" + OTHER_LABELS + "}}";
    }

    private static IndexCatalog catalog(Member member) {
        return member.machine().indexes().catalog();
    }

    private static long indexedCount(Member member) {
        return catalog(member).all().stream()
                .mapToLong(catalog(member)::indexedCount)
                .sum();
    }
}
