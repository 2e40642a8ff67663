package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.storage.file.FileStore;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A data directory may hold an operator's copies, whose names resemble those of the member's files. */
final class ForeignFilesTest {
    @AutoClose
    private final SimCluster cluster = new SimCluster(2);

    @Test
    void shouldKeepACopyOfTheWalWhenFollowingARecovery() {
        cluster.expectsFences = true;
        assertEquals("ok", cluster.leader().putNow("owner", "old"));
        Member recovered = cluster.leader();
        Member follower = cluster.others(recovered).get(0);
        recovered.stop();
        follower.stop();
        try (FileStore files = follower.disk.mount()) {
            files.create("wal.tar", 0).close();
        }
        follower.start();

        recovered.recover(List.of(follower));
        follower.follow();
        cluster.untilReady(follower);

        assertTrue(follower.disk.names().contains("wal.tar"));
    }
}
