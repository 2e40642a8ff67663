package io.stele.simulator.planted;

import io.stele.machine.FeatureLevel;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.workload.Identity;
import io.stele.storage.file.FileStore;
import io.stele.transport.client.Caller;
import io.stele.transport.client.ClientLink;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in feature levels and access control. */
@Tag("slow")
class PlantedLevelAndAuthBugsTest {
    static Stream<ClusterBug> bugs() {
        return Stream.of(
                new ClusterBug(
                        "a member reports too high a level",
                        Profile.UPGRADES,
                        PlantedLevelAndAuthBugsTest::reportsTooHighALevel,
                        "feature level"),
                new ClusterBug(
                        "a member writes before it checks versions",
                        Profile.UPGRADES,
                        PlantedLevelAndAuthBugsTest::writesBeforeTheVersionCheck,
                        "feature level"),
                new ClusterBug(
                        "every caller is root",
                        Profile.AUTH,
                        PlantedLevelAndAuthBugsTest::treatsEveryCallerAsRoot,
                        "access"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(ClusterBug bug) {
        bug.assertFound();
    }

    private static ClusterPorts reportsTooHighALevel() {
        return new ClusterPorts() {
            @Override
            public int featureLevelMax(int level) {
                return FeatureLevel.CURRENT;
            }
        };
    }

    private static ClusterPorts writesBeforeTheVersionCheck() {
        return new ClusterPorts() {
            @Override
            public FileStore files(FileStore files, MemberProcess process) {
                files.create("start" + process.bootNumber(), 1).close();
                return files;
            }
        };
    }

    private static ClusterPorts treatsEveryCallerAsRoot() {
        return new ClusterPorts() {
            @Override
            public ClientLink clients(ClientLink clients, MemberProcess process) {
                return new PlantedNodeBugs.PassingLink(clients) {
                    @Override
                    public Caller caller() {
                        return Identity.ROOT.caller();
                    }
                };
            }
        };
    }
}
