package io.stele.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.server.machine.FeatureLevel;
import io.stele.simulator.Verdict;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.ClusterSimulation;
import io.stele.simulator.workload.Identity;
import io.stele.storage.file.FileStore;
import io.stele.transport.client.Caller;
import io.stele.transport.client.ClientLink;
import org.junit.jupiter.api.Test;

/** The checks of feature levels and of access must each find the bugs that they are for. */
class PlantedLevelAndAuthBugsTest {
    private static final int SEEDS_MAX = 100;

    @Test
    void shouldFindAMemberThatReportsTooHighALevel() {
        find("has never reported support", new ClusterPorts() {
            @Override
            public int featureLevelMax(int level) {
                return FeatureLevel.CURRENT;
            }
        });
    }

    @Test
    void shouldFindAWriteBeforeTheVersionCheck() {
        find("changed a data directory that it refused", new ClusterPorts() {
            @Override
            public FileStore files(FileStore files, Place place) {
                files.create("start" + place.life(), 1).close();
                return files;
            }
        });
    }

    @Test
    void shouldFindAMemberThatTakesEveryCallerForRoot() {
        find("access", new ClusterPorts() {
            @Override
            public ClientLink clients(ClientLink clients, Place place) {
                return new PlantedNodeBugs.PassingLink(clients) {
                    @Override
                    public Caller caller() {
                        return Identity.ROOT.caller();
                    }
                };
            }
        });
    }

    private static void find(String violation, ClusterPorts ports) {
        for (int i = 0; i < SEEDS_MAX; i++) {
            Verdict verdict = ClusterSimulation.run(ClusterSimulation.FIRST_SEED_WITH_LEVELS + i, ports, null);
            if (!verdict.isGood()) {
                assertTrue(
                        verdict.violation().getMessage().contains(violation),
                        verdict.name() + ": " + verdict.violation());
                return;
            }
        }
        fail("not found within " + SEEDS_MAX + " seeds: " + violation);
    }
}
