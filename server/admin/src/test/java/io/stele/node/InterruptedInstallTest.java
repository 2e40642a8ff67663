package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.check.DirectoryCheck;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.FileStore;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A member has crashed between the two renames that install a snapshot. */
final class InterruptedInstallTest {
    @AutoClose
    private final SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR, 0, member -> {});

    @Test
    void shouldCheckThePageFileThatTheMemberWillStartWith() {
        Member member = cluster.leader();
        assertEquals("ok", member.putNow("k", "v"));
        member.stop();
        List<String> report = new ArrayList<>();

        try (FileStore files = member.disk.mount()) {
            files.rename("pages", "pages.outgoing");
            assertEquals(List.of(), new DirectoryCheck(files, report::add).run());
            assertFalse(files.exists("pages"));
        }

        assertTrue(report.stream().anyMatch(line -> line.startsWith("state: 1 keys")), report::toString);
        member.start();
        assertEquals("v", member.getNow("k", false));
    }
}
