package io.stele.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.server.node.SimCluster;
import io.stele.server.node.SimCluster.Member;
import io.stele.server.node.survivor.LogEnd;
import io.stele.server.node.survivor.Survivor;
import io.stele.storage.file.FileStore;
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
            assertEquals(new Survivor(member.node.superblock().origin(), log, member.node.isFenced()), stored);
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
