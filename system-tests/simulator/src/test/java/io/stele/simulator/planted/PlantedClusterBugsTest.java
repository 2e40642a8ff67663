package io.stele.simulator.planted;

import static io.stele.simulator.planted.Search.search;

import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.storage.file.sim.SimDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs planted in the disks, key indexes and replies of cluster members. */
@Tag("slow")
class PlantedClusterBugsTest {
    @Test
    void shouldFindThatTheWalIsNeverSynced() {
        search(Profile.FAULTS, "acknowledged is durable", "committed is durable")
                .inAllMembers(PlantedDiskBugs.neverSynced(name -> name.startsWith("wal")));
    }

    @Test
    void shouldFindThatOneMembersWalIsNeverSynced() {
        search(Profile.FAULTS, "acknowledged is durable")
                .inOneMember(PlantedDiskBugs.neverSynced(name -> name.startsWith("wal")));
    }

    @Test
    void shouldFindThatVotesAreNotSynced() {
        search(Profile.FAULTS, "term durable", "vote durable")
                .inAllMembers(PlantedDiskBugs.neverSynced(name -> name.startsWith("superblock")));
    }

    @Test
    void shouldFindThatRecoveryTruncatesOneMembersWal() {
        search(Profile.CRASHES, "durability", "log").inOneMember(PlantedDiskBugs.cutsTheTail());
    }

    @Test
    void shouldFindThatOneMembersIndexMissesUpdates() {
        search(Profile.FEW_KEYS, "answers", "divergence", "state").inOneMember(PlantedNodeBugs.forgetsIndexUpdates());
    }

    @Test
    void shouldFindThatAPutIsAcknowledgedWhenItIsReceived() {
        search(Profile.FAULTS, "durability").inOneMember(PlantedNodeBugs.answersEarly());
    }

    @Test
    void shouldFindThatPhysicalCompactionsAreNeverAnswered() {
        search(Profile.FAULTS, "liveness").inAllMembers(PlantedNodeBugs.neverAnswersPhysicalCompactions());
    }

    @Test
    void shouldFindThatAcknowledgedEntriesAreLostWithoutAVoteFloor() {
        Ports tail = PlantedDiskBugs.cutsTheTail();
        search(Profile.ROT, "rot").inCluster(() -> new ClusterPorts() {
            @Override
            public void afterRot(SimDisk disk) {
                tail.afterCrash(disk);
            }
        });
    }
}
