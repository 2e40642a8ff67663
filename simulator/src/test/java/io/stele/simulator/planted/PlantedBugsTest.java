package io.stele.simulator.planted;

import io.stele.simulator.Simulation;
import io.stele.simulator.sweep.Scripts;
import io.stele.simulator.sweep.Sweep;
import io.stele.storage.file.sim.DiskFault;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in a single node's disk, key index and replies. */
@Tag("slow")
class PlantedBugsTest {
    private static final int SEEDS_MAX = 1000;
    private static final int TEARS = 8;

    static Stream<Bug> bugs() {
        return Stream.of(
                new Bug(
                        "the WAL is never synced",
                        PlantedDiskBugs.neverSynced(PlantedBugsTest::isLog),
                        "durability",
                        "log"),
                new Bug(
                        "each WAL fsync covers only the previous write",
                        PlantedDiskBugs.syncedOneTooLate(PlantedBugsTest::isLog),
                        "durability",
                        "log"),
                new Bug("the pages are never synced", PlantedDiskBugs.neverSynced(PlantedBugsTest::isPages), "pages"),
                new Bug("a slice of the pages is not synced", PlantedDiskBugs.forgetsASlice(), "pages"),
                new Bug("page writes are misdirected", PlantedDiskBugs.misdirected(PlantedBugsTest::isPages), "pages"),
                new Bug("recovery truncates the WAL", PlantedDiskBugs.cutsTheTail(), "durability", "log"),
                new Bug("a put is acknowledged when it is received", PlantedNodeBugs.answersEarly(), "durability"),
                new Bug("a request is delivered twice", PlantedNodeBugs.deliversTwice(), "at most once"),
                new Bug("a value is garbled in the reply", PlantedNodeBugs.garblesValues(), "answers"),
                new Bug("the index misses updates", PlantedNodeBugs.forgetsIndexUpdates(), "answers", "state"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(Bug bug) {
        Search.assertFound(
                bug.name(),
                bug.checks(),
                LongStream.rangeClosed(1, SEEDS_MAX).mapToObj(seed -> Simulation.run(seed, bug.ports(), null)));
    }

    @Test
    void shouldFindARootThatIsSyncedTogetherWithItsPagesInASweep() {
        Sweep sweep = new Sweep(Scripts.named("overwrite-checkpoint"), PlantedDiskBugs.rootBeforePages(), null);
        Search.assertFound(
                "the root is synced together with its pages",
                List.of("pages"),
                LongStream.range(TEARS, (sweep.countCalls() + 1) * TEARS)
                        .mapToObj(
                                i -> sweep.run(new Sweep.Point(i / TEARS, DiskFault.CRASH_INSIDE, (int) (i % TEARS)))));
    }

    private static boolean isLog(String name) {
        return name.startsWith("wal");
    }

    private static boolean isPages(String name) {
        return name.startsWith("pages");
    }
}
