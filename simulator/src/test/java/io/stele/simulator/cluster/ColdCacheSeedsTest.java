package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cluster seeds in which pages are evicted, and reads are delayed and fail. */
final class ColdCacheSeedsTest {
    private static final int SEEDS_MIN = 30;
    private static final int SEEDS_MAX = 400;
    private static final List<Sometimes> REQUIRED = List.of(
            Sometimes.READ_PARKED,
            Sometimes.READER_FAILED,
            Sometimes.PARKED_ACROSS_COMPACTION,
            Sometimes.PARKED_ACROSS_SNAPSHOT,
            Sometimes.PARKED_ACROSS_PERMISSION_CHANGE);

    @Test
    @Tag("slow")
    void shouldParkReadsDeterministically() {
        assertEquals(run(1).traceHash(), run(1).traceHash());
    }

    @Test
    @Tag("slow")
    void shouldHoldWithReadsThatAreParkedWhileTheStateChanges() {
        Coverage total = new Coverage();
        while (total.runCount() < SEEDS_MIN
                || (total.runCount() < SEEDS_MAX && !missing(total).isEmpty())) {
            total.add(run(total.runCount()).coverage());
        }
        assertEquals(List.of(), missing(total));
    }

    /** A read meets a damaged page in the duty cycle in which an append has advanced the commit index. */
    @Test
    void shouldWriteAcceptedEntriesWhenDamageEndsTheCycle() {
        run(200_570);
    }

    private static List<Sometimes> missing(Coverage total) {
        return REQUIRED.stream()
                .filter(situation -> total.count(situation) == 0)
                .toList();
    }

    private static Verdict run(long number) {
        Verdict verdict = ClusterSimulation.run(ClusterOptions.COLD_SEEDS_FROM + number);
        assertTrue(verdict.passed(), verdict.name() + ": " + verdict.violation());
        return verdict;
    }
}
