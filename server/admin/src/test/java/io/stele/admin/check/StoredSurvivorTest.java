package io.stele.admin.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stopped member's disk shows what the member reports once it runs. */
@Tag("slow")
final class StoredSurvivorTest {
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "value-15", "value-25", "header", "wal", "roots"})
    void shouldAgreeWithTheNextStart(String damaged) {
        try (SimCluster cluster = new SimCluster(3)) {
            cluster.expectsFences = true;
            Member member = cluster.leader();
            for (int i = 10; i < 30; i++) {
                assertEquals("ok", member.putNow("key", "value-" + i));
                if (i == 20) {
                    member.node.store().checkpoint();
                }
            }
            cluster.members.forEach(Member::kill);
            damage(member, damaged);

            Survivor stored;
            try (FileStore files = member.disk.mount()) {
                stored = StoredSurvivor.read(files);
            }
            member.start();
            LogEnd log =
                    new LogEnd(member.node.raft().lastTerm(), member.node.raft().lastIndex());
            assertEquals(new Survivor(member.node.superblock().timelineId(), log, member.node.isFenced()), stored);
        }
    }

    /** The old image elects itself at its start, so its log ends in a later term than the one with the write. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountTheLogOfARevertedSoleVoterAsEmpty(boolean isPeerVoter) {
        try (SimCluster cluster = new SimCluster(1)) {
            Member first = cluster.leader();
            assertEquals("ok", first.putNow("key", "old"));
            SimDisk image = first.host.image();
            MemberOperation addition = isPeerVoter ? MemberOperation.ADD : MemberOperation.ADD_LEARNER;
            assertEquals("ok", first.change(addition, 0, "http://m2:2380"));
            Member peer = cluster.join("m2", first.idOf("m2"));
            cluster.untilReady(peer);
            assertEquals("ok", first.putNow("key", "acknowledged"));
            cluster.rounds(200);
            LogEnd complete = reportedEnd(cluster, first);
            assertTrue(complete.isNewerThan(LogEnd.EMPTY));
            assertEquals(complete, endAfterKill(first));

            first.host.restore(image);
            first.start();
            cluster.until("the rollback is found", () -> first.node.raft().hasVoteFloor());

            assertEquals(
                    List.of(LogEnd.EMPTY, LogEnd.EMPTY, complete, complete),
                    List.of(
                            reportedEnd(cluster, first),
                            endAfterKill(first),
                            reportedEnd(cluster, peer),
                            endAfterKill(peer)));
        }
    }

    private static LogEnd reportedEnd(SimCluster cluster, Member member) {
        RequestCodec codec = new RequestCodec();
        SimClient probe = member.connect();
        probe.caller(Caller.PROBE);
        probe.send(codec.buffer(), 0, codec.status().withId(1));
        StatusReplyDecoder reply =
                new StatusReplyDecoder().wrapAndApplyHeader(cluster.next(probe), 0, new MessageHeaderDecoder());
        return new LogEnd(reply.durableTerm(), reply.durableIndex());
    }

    private static LogEnd endAfterKill(Member member) {
        member.kill();
        try (FileStore files = member.disk.mount()) {
            return StoredSurvivor.read(files).log();
        }
    }

    private static void damage(Member member, String what) {
        List<String> wals = member.disk.names().stream()
                .filter(name -> name.startsWith("wal-"))
                .toList();
        String wal = wals.get(0);
        switch (what) {
            case "nothing" -> {}
            case "header" -> member.disk.flipBit(wal, 8, 3);
            case "wal" -> wals.forEach(member.disk::lose);
            case "roots" -> List.of(0, 1, 2, 3).forEach(block -> member.disk.flipBit("pages", block * 4096 + 40, 3));
            default ->
                member.disk.flipBit(
                        wal, new String(member.disk.bytes(wal), StandardCharsets.ISO_8859_1).indexOf(what), 3);
        }
    }
}
