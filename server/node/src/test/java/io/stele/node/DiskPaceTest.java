package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log that a restart replays stays short although checkpoints are much slower than writes. */
final class DiskPaceTest {
    private static final int CLIENTS = 8;
    private static final String VALUE = "v".repeat(2000);

    /** Three checkpoint intervals of the simulated cluster, and what two duty cycles admit. */
    private static final long REPLAYED_ENTRIES_MAX = 3L * 256 * 1024 / VALUE.length() + 2 * CLIENTS;

    @Test
    @Tag("slow")
    void shouldKeepAdmittingWritesWhileACheckpointMakesNoProgress() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            member.checkpointStepNs = TimeUnit.MINUTES.toNanos(1);
            long slowestNs = 0;
            for (int i = 0; i < 230; i++) {
                long beginNs = cluster.nowNs;
                member.put(i + 1, "k" + i, VALUE);
                assertEquals("ok", member.answer());
                slowestNs = Math.max(slowestNs, cluster.nowNs - beginNs);
            }
            long slowestMs = TimeUnit.NANOSECONDS.toMillis(slowestNs);
            assertTrue(slowestMs > 100 && slowestMs < 500, "the slowest put took " + slowestMs + " simulated ms");
        }
    }

    @Test
    @Tag("slow")
    void shouldDelayWritesToBoundTheLog() {
        for (int batchCount : new int[] {70, 100, 130}) {
            try (SimCluster cluster = new SimCluster(1)) {
                Member member = cluster.leader();
                member.checkpointStepNs = TimeUnit.MILLISECONDS.toNanos(200);
                int putCount = 0;
                for (int batch = 0; batch < batchCount; batch++) {
                    for (int i = 0; i < CLIENTS; i++, putCount++) {
                        member.put(putCount + 1, "k" + putCount, VALUE);
                    }
                    for (int i = 0; i < CLIENTS; i++) {
                        assertEquals("ok", member.answer());
                    }
                }
                member.killAndStart();
                long replayed = member.node.log().lastIndex() - member.machine().appliedIndex();
                assertTrue(replayed <= REPLAYED_ENTRIES_MAX, replayed + " entries to replay");
                cluster.untilReady(member);
                assertEquals(putCount, member.machine().keyCount());
            }
        }
    }
}
