package io.stele.simulator.planted;

import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.storage.file.sim.SimDisk;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in the recovery from a damaged or lost disk. */
@Tag("slow")
class PlantedRotBugsTest {
    static Stream<ClusterBug> bugs() {
        return Stream.of(
                new ClusterBug(
                        "acknowledged entries are lost without a vote floor",
                        Profile.ROT,
                        PlantedRotBugsTest::truncatesAfterRot,
                        "rot"),
                new ClusterBug(
                        "peers do not recognize a member that lost its disk",
                        Profile.LOST_DISKS,
                        PlantedPeerBugs::ignoresRollbacks,
                        "leader completeness",
                        "commit:",
                        "one vote",
                        "election safety"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(ClusterBug bug) {
        bug.assertFound();
    }

    private static ClusterPorts truncatesAfterRot() {
        Ports tail = PlantedDiskBugs.cutsTheTail();
        return new ClusterPorts() {
            @Override
            public void afterRot(SimDisk disk, MemberProcess process) {
                tail.afterCrash(disk);
            }
        };
    }
}
