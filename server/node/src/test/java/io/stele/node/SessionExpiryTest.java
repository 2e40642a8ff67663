package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The leader removes the sessions of dead clients, and no others. */
final class SessionExpiryTest {
    private static final int IDLE_MS = 200;

    private long sequence;

    private static SimCluster start(int memberCount, int keptCount, int capacity, int idleMs) {
        SimCluster cluster = new SimCluster(memberCount);
        for (Member member : cluster.members) {
            member.limits = limits ->
                    limits.sessionsMax(keptCount).sessionCapacity(capacity).sessionIdleMs(idleMs);
            member.kill();
        }
        cluster.members.forEach(Member::start);
        Member leader = cluster.leader();
        cluster.until("the level has risen", () -> leader.machine().featureLevel() == FeatureLevel.CURRENT);
        return cluster;
    }

    private static long open(Member member) {
        return assertInstanceOf(Reply.OpenSession.class, member.ask(new Request.OpenSession(1)))
                .id();
    }

    private static long count(Member member) {
        return member.machine().sessions().count();
    }

    private void write(Member member, long session) {
        assertInstanceOf(Reply.Put.class, member.ask(new Request.Once(session, ++sequence, Request.put("k", "v"))));
    }

    @Test
    void shouldRefuseANewSessionUntilOthersAreIdle() {
        try (SimCluster cluster = start(3, 1024, 8, IDLE_MS)) {
            Member member = cluster.follower();
            long[] sessions = new long[7];
            Arrays.setAll(sessions, i -> open(member));
            for (int round = 0; round < 10; round++) {
                Arrays.stream(sessions).forEach(session -> write(member, session));
                Reply refusal = member.ask(new Request.OpenSession(1));
                assertEquals(
                        ApiError.TOO_MANY_REQUESTS.text(),
                        assertInstanceOf(Reply.Refusal.class, refusal).text());
                cluster.rounds(IDLE_MS / 4);
            }
            for (int round = 0; round < 10; round++) {
                write(member, sessions[0]);
                cluster.rounds(IDLE_MS / 4);
            }
            assertTrue(count(member) <= 4, "the table is no longer crowded");
            write(member, open(member));
        }
    }

    @Test
    void shouldRemoveASurplusInSlicesAndThenLeaveTheLogAlone() {
        try (SimCluster cluster = start(1, 10, 1_000_000, 100)) {
            Member member = cluster.leader();
            long used = open(member);
            for (int i = 0; i < 1100; i++) {
                open(member);
            }
            assertEquals(1101, count(member));
            for (int round = 0; round < 8; round++) {
                write(member, used);
                cluster.rounds(1000);
            }
            assertTrue(count(member) <= 10, count(member) + " sessions");
            long lastIndex = member.node.raft().lastIndex();
            cluster.rounds(7000);
            assertEquals(lastIndex, member.node.raft().lastIndex());
            write(member, used);
        }
    }

    /** Clients retry their writes once the cluster is back. */
    @Test
    void shouldNotCountTheTimeWithoutALeader() {
        try (SimCluster cluster = start(3, 1024, 8, 2000)) {
            Member survivor = cluster.leader();
            for (int i = 0; i < 7; i++) {
                open(survivor);
            }
            cluster.others(survivor).forEach(Member::kill);
            cluster.rounds(4000);
            cluster.others(survivor).forEach(Member::start);
            cluster.leader().moveLeader(survivor.id());
            cluster.until("it leads again", survivor::isLeader);
            cluster.rounds(300);
            assertEquals(7, count(survivor));
            cluster.until("the sessions have expired", () -> count(survivor) <= 4);
        }
    }
}
