package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.TreeIds;
import io.stele.node.SimCluster.Member;
import io.stele.settings.AutoCompaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Removing keeps up with writing, even if the sweep gets nothing from its share of the time: the writes pay for it. */
final class SweepPaceTest {
    private static final int SECONDS = 45;
    private static final int BURSTS_PER_SECOND = 10;
    private static final int VERSIONS_PER_BURST = 100;
    private static final int KEY_COUNT = 500;

    /** The retention of 1 s, the 10 s for which a stretch may gather compactions, and less than 4 s to remove it. */
    private static final int STORED_SECONDS_MAX = 15;

    private enum Load {
        OVERWRITES,
        LARGE_TRANSACTIONS,
        /** Creates keys, and deletes them with one request. */
        CHURN
    }

    @AutoClose
    private final SimCluster cluster = new SimCluster(1);

    private final Random random = new Random(1);
    private final RequestCodec codec = new RequestCodec();

    @ParameterizedTest
    @EnumSource
    void shouldBoundTheStoredVersionsOfANodeThatIsNeverIdle(Load load) {
        cluster.autoCompaction = AutoCompaction.parse("periodic", "1s");
        cluster.leader().killAndStart();
        Member member = cluster.leader();
        member.isSweepShareSpent = true;
        long storedMax = KEY_COUNT + STORED_SECONDS_MAX * BURSTS_PER_SECOND * VERSIONS_PER_BURST;
        for (int burst = 0; burst < SECONDS * BURSTS_PER_SECOND; burst++) {
            long endNs = cluster.nowNs + TimeUnit.SECONDS.toNanos(1) / BURSTS_PER_SECOND;
            List<Request> requests = requests(load, burst);
            requests.forEach(request -> member.send(codec.buffer(), codec.encode(request, 1)));
            requests.forEach(request -> assertEquals("ok", member.answer()));
            while (cluster.nowNs < endNs) {
                cluster.nowNs += TimeUnit.MILLISECONDS.toNanos(9);
                cluster.round();
            }
            long stored = member.node.store().tree(TreeIds.REVISIONS).entryCount();
            assertTrue(stored <= storedMax, stored + " versions are stored after burst " + burst);
        }
        assertEquals(
                SECONDS * BURSTS_PER_SECOND * VERSIONS_PER_BURST,
                member.machine().sweep().appendedCount());
        assertEquals(List.of(), StateCheck.run(member.machine()));
    }

    private List<Request> requests(Load load, int burst) {
        return switch (load) {
            case OVERWRITES -> List.copyOf(puts("k", VERSIONS_PER_BURST));
            case LARGE_TRANSACTIONS ->
                List.of(Request.txn(puts("k", VERSIONS_PER_BURST).toArray(Request.Operation[]::new)));
            case CHURN -> {
                List<Request> requests = new ArrayList<>(puts(burst + "/", VERSIONS_PER_BURST / 2));
                requests.add(Request.deleteRange(burst + "/", burst + "0"));
                yield requests;
            }
        };
    }

    private List<Request.Put> puts(String prefix, int count) {
        return random.ints(0, KEY_COUNT)
                .distinct()
                .limit(count)
                .mapToObj(key -> Request.put(prefix + key, "v".repeat(100)))
                .toList();
    }
}
