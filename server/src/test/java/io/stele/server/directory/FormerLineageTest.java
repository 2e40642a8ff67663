package io.stele.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.lineage.Lineage;
import io.stele.node.lineage.MemberTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore on the host of m1 learns of the former cluster. */
final class FormerLineageTest {
    private static final List<String> IN_PLACE = List.of("http://m1:2380");
    private static final List<String> STAGING = List.of("http://staging:2380");

    @TempDir
    private Path directory;

    private Path hostRecord;
    private MemberTimeline peer;

    @BeforeEach
    void leaveAStoppedMember() throws IOException {
        try (SimCluster cluster = new SimCluster(3)) {
            cluster.until(
                    "all report their origin",
                    () -> cluster.members.stream()
                            .noneMatch(member ->
                                    member.node.lineage().member().origin().isProvisional()));
            Member m1 = cluster.members.get(0);
            peer = cluster.members.get(1).node.lineage().member();
            hostRecord = Files.writeString(directory.resolve("history"), FormerLineage.text(m1.node.lineage()));
            m1.stop();
            for (String name : List.of("superblock", "pages")) {
                Files.write(directory.resolve(name), m1.disk.bytes(name));
            }
        }
    }

    @Test
    void shouldGiveUpThePeersOnlyAtTheFormerAddress() {
        assertTrue(FormerLineage.ofDirectory(directory, IN_PLACE).hasGivenUp(peer));
        assertTrue(FormerLineage.ofRecord(hostRecord, IN_PLACE).hasGivenUp(peer));
        assertEquals(Lineage.NONE, FormerLineage.ofDirectory(directory, STAGING));
        assertEquals(Lineage.NONE, FormerLineage.ofRecord(hostRecord, STAGING));
    }

    @Test
    void shouldUseWhatDamageHasLeft() throws IOException {
        Files.writeString(directory.resolve("pages"), "damaged");
        assertTrue(FormerLineage.ofDirectory(directory, IN_PLACE).hasGivenUp(peer));
        Files.writeString(directory.resolve("superblock"), "damaged");
        assertEquals(Lineage.NONE, FormerLineage.ofDirectory(directory, IN_PLACE));
        assertEquals(Lineage.NONE, FormerLineage.ofRecord(Files.writeString(hostRecord, "damaged"), IN_PLACE));
    }
}
