package io.stele.simulator.planted;

import static io.stele.simulator.planted.Search.search;

import io.stele.machine.FeatureLevel;
import io.stele.simulator.ForwardingClientLink;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.workload.Identity;
import io.stele.storage.file.FileStore;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.port.Caller;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs planted in feature levels and access control. */
@Tag("slow")
class PlantedLevelAndAuthBugsTest {

    @Test
    void shouldFindThatAMemberReportsTooHighALevel() {
        search(Profile.UPGRADES, "feature level").inCluster(() -> new ClusterPorts() {
            @Override
            public int featureLevelMax(int level) {
                return FeatureLevel.CURRENT;
            }
        });
    }

    @Test
    void shouldFindThatAMemberWritesBeforeItChecksVersions() {
        search(Profile.UPGRADES, "feature level").inAllMembers(new Ports() {
            @Override
            public FileStore files(FileStore files, int bootNumber) {
                files.create("start" + bootNumber, 1).close();
                return files;
            }
        });
    }

    @Test
    void shouldFindThatEveryCallerIsRoot() {
        search(Profile.AUTH, "access").inAllMembers(new Ports() {
            @Override
            public ClientLink clients(ClientLink clients) {
                return new ForwardingClientLink(clients) {
                    @Override
                    public Caller caller() {
                        return Identity.ROOT.caller();
                    }
                };
            }
        });
    }
}
