package io.stele.admin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore on the host of m1 learns of the former cluster. */
final class FormerTimelineTest {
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
                    "all report their timeline ID",
                    () -> cluster.members.stream()
                            .noneMatch(member -> member.node
                                    .timelineReport()
                                    .member()
                                    .timelineId()
                                    .isProvisional()));
            Member m1 = cluster.members.get(0);
            peer = cluster.members.get(1).node.timelineReport().member();
            hostRecord = Files.writeString(directory.resolve("history"), FormerTimeline.text(m1.node.timelineReport()));
            m1.stop();
            for (String name : List.of("superblock", "pages")) {
                Files.write(directory.resolve(name), m1.disk.bytes(name));
            }
        }
    }

    @Test
    void shouldGiveUpThePeersOnlyAtTheFormerAddress() {
        assertTrue(FormerTimeline.ofDirectory(directory, IN_PLACE).hasGivenUp(peer));
        assertTrue(FormerTimeline.ofRecord(hostRecord, IN_PLACE).hasGivenUp(peer));
        assertEquals(SupersededTimelines.NONE, FormerTimeline.ofDirectory(directory, STAGING));
        assertEquals(SupersededTimelines.NONE, FormerTimeline.ofRecord(hostRecord, STAGING));
    }

    @Test
    void shouldUseWhatDamageHasLeft() throws IOException {
        Files.writeString(directory.resolve("pages"), "damaged");
        assertTrue(FormerTimeline.ofDirectory(directory, IN_PLACE).hasGivenUp(peer));
        Files.writeString(directory.resolve("superblock"), "damaged");
        assertEquals(SupersededTimelines.NONE, FormerTimeline.ofDirectory(directory, IN_PLACE));
        assertEquals(
                SupersededTimelines.NONE, FormerTimeline.ofRecord(Files.writeString(hostRecord, "damaged"), IN_PLACE));
    }
}
