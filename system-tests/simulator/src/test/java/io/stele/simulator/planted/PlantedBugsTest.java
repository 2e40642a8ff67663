package io.stele.simulator.planted;

import static io.stele.simulator.planted.Search.inNode;

import io.stele.simulator.sweep.Scripts;
import io.stele.simulator.sweep.Sweep;
import io.stele.storage.file.sim.DiskFault;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs planted in a single node's disk, key index and replies. */
@Tag("slow")
class PlantedBugsTest {
    private static final int TEARS = 8;

    @Test
    void shouldFindThatTheWalIsNeverSynced() {
        inNode(PlantedDiskBugs.neverSynced(PlantedBugsTest::isLog), "durability", "log");
    }

    @Test
    void shouldFindThatEachWalFsyncCoversOnlyThePreviousWrite() {
        inNode(PlantedDiskBugs.syncedOneTooLate(PlantedBugsTest::isLog), "durability", "log");
    }

    @Test
    void shouldFindThatThePagesAreNeverSynced() {
        inNode(PlantedDiskBugs.neverSynced(PlantedBugsTest::isPages), "pages");
    }

    @Test
    void shouldFindThatASliceOfThePagesIsNotSynced() {
        inNode(PlantedDiskBugs.forgetsASlice(), "pages");
    }

    @Test
    void shouldFindThatPageWritesAreMisdirected() {
        inNode(PlantedDiskBugs.misdirected(PlantedBugsTest::isPages), "pages");
    }

    @Test
    void shouldFindThatRecoveryTruncatesTheWal() {
        inNode(PlantedDiskBugs.cutsTheTail(), "durability", "log");
    }

    @Test
    void shouldFindThatAPutIsAcknowledgedWhenItIsReceived() {
        inNode(PlantedNodeBugs.answersEarly(), "durability");
    }

    @Test
    void shouldFindThatARequestIsDeliveredTwice() {
        inNode(PlantedNodeBugs.deliversTwice(), "at most once");
    }

    @Test
    void shouldFindThatAValueIsGarbledInTheReply() {
        inNode(PlantedNodeBugs.garblesValues(), "answers");
    }

    @Test
    void shouldFindThatTheIndexMissesUpdates() {
        inNode(PlantedNodeBugs.forgetsIndexUpdates(), "answers", "state");
    }

    @Test
    void shouldFindARootThatIsSyncedTogetherWithItsPagesInASweep() {
        Sweep sweep = new Sweep(Scripts.named("overwrite-checkpoint"), PlantedDiskBugs.rootBeforePages(), null);
        Search.in("sweep", LongStream.range(TEARS, (sweep.countCalls() + 1) * TEARS), "pages")
                .assertFound(i -> sweep.run(new Sweep.Point(i / TEARS, DiskFault.CRASH_INSIDE, (int) (i % TEARS))));
    }

    private static boolean isLog(String name) {
        return name.startsWith("wal");
    }

    private static boolean isPages(String name) {
        return name.startsWith("pages");
    }
}
