package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.settings.AutoCompaction;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoCompactionTest {

    @AutoClose
    private final SimCluster cluster = new SimCluster(1);

    private Member node;

    @Test
    void shouldKeepTheHistoryOfThePeriodAndLittleMore() {
        restart(new AutoCompaction(AutoCompaction.Mode.PERIODIC, TimeUnit.SECONDS.toNanos(30)));
        for (int second = 0; second < 90; second++) {
            putForASecond(1);
            long kept = node.machine().revision() - node.machine().compactRevision();
            assertTrue(second < 29 ? node.machine().compactRevision() < 0 : kept >= 30, "kept: " + kept);
            assertTrue(kept <= 36, "kept: " + kept);
        }
    }

    @ParameterizedTest
    @CsvSource({"periodic, 3s", "revision, 3600"})
    void shouldAdvanceEverySecondUnderLoad(String mode, String retention) {
        restart(AutoCompaction.parse(mode, retention));
        for (int second = 0; second < 8; second++) {
            long before = node.machine().compactRevision();
            putForASecond(1200);
            long compacted = node.machine().compactRevision();
            if (second >= 5) {
                assertTrue(compacted > before, "no step in second " + second);
                assertTrue(node.machine().revision() - compacted >= 3600, "compacted: " + compacted);
            }
        }
    }

    @Test
    void shouldTakeASmallStepOnceAMinuteAndNoneWhenIdle() {
        restart(new AutoCompaction(AutoCompaction.Mode.REVISION, 10));
        putForASecond(1); // the entries of the start come first
        long entriesWithoutRevision =
                node.machine().appliedIndex() - node.machine().revision();
        for (int second = 0; second < 130; second++) {
            putForASecond(second < 100 ? 1 : 0);
        }
        assertEquals(node.machine().revision() - 10, node.machine().compactRevision());
        for (int second = 0; second < 70; second++) {
            putForASecond(0);
        }
        assertEquals(
                entriesWithoutRevision + 2,
                node.machine().appliedIndex() - node.machine().revision());
    }

    private void restart(AutoCompaction autoCompaction) {
        cluster.autoCompaction = autoCompaction;
        node = cluster.leader();
        node.killAndStart();
        node = cluster.leader();
    }

    private void putForASecond(int count) {
        long endNs = cluster.nowNs + TimeUnit.SECONDS.toNanos(1);
        for (int i = 0; i < count; i++) {
            node.put(i, "k", "v" + i);
            if (i % 100 == 99) {
                cluster.rounds(5);
            }
        }
        while (cluster.nowNs < endNs) {
            cluster.nowNs += 9_000_000;
            cluster.round();
        }
    }
}
