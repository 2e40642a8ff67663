package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.node.platform.DiskPace.Speed;
import io.stele.protocol.codec.MemberOperation;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A checkpoint takes short steps and rests only while nothing waits for it. */
@Tag("slow")
final class CheckpointUrgencyTest {
    @Test
    void shouldSpeedUpOnlyWhileBehindItsSchedule() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            beginSlowCheckpoint(cluster, member);
            cluster.until("it is behind", () -> speed(member.node) == Speed.BEHIND);
            assertTrue(member.node.checkpointAgent().progress() < 1);
            member.checkpointStepNs = 0;
            cluster.until("it has ended", () -> !member.node.checkpointAgent().isBusy());
            assertEquals(Speed.GENTLE, speed(member.node));
        }
    }

    @Test
    void shouldHurryForAShutdown() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            beginSlowCheckpoint(cluster, member);
            Node node = member.node;
            member.stop();
            assertTrue(isUrgent(node));
        }
    }

    @Test
    void shouldHurryUntilAMembershipChangeIsDurable() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            beginSlowCheckpoint(cluster, member);
            assertEquals("ok", member.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
            cluster.round();
            assertTrue(isUrgent(member.node));
            member.checkpointStepNs = 0;
            cluster.until("the change is durable", member.node::areMembersDurable);
            assertFalse(isUrgent(member.node));
        }
    }

    @Test
    void shouldHurryOnAFullDisk() {
        try (SimCluster cluster = new SimCluster(1)) {
            cluster.reserveBytes = 8 << 20;
            cluster.ballastBytes = 0;
            cluster.leader().restart();
            Member member = cluster.leader();
            beginSlowCheckpoint(cluster, member);
            member.disk.quota(member.disk.usedBytes() + cluster.reserveBytes / 2);
            cluster.until("the disk is full", member.node::isOutOfSpace);
            cluster.round();
            assertTrue(isUrgent(member.node));
        }
    }

    private static void beginSlowCheckpoint(SimCluster cluster, Member member) {
        cluster.untilReady(member);
        cluster.rounds(500);
        member.checkpointStepNs = TimeUnit.SECONDS.toNanos(5);
        assertEquals("ok", member.putNow("a", "1"));
        cluster.until("a checkpoint runs", () -> member.node.checkpointAgent().progress() < 1);
        assertFalse(isUrgent(member.node));
    }

    private static boolean isUrgent(Node node) {
        return speed(node) == Speed.URGENT;
    }

    private static Speed speed(Node node) {
        return node.checkpointAgent().pace().speed();
    }
}
