package io.stele.simulator.planted;

import io.stele.index.KeyIndex;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.ClusterSimulation;
import io.stele.simulator.cluster.Profile;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.client.ClientLink;
import java.util.List;
import java.util.function.Supplier;

/**
 * A bug in cluster members that the simulator has to find.
 *
 * @param profile selects the seeds to search
 * @param ports creates the bug anew for each seed
 * @param checks the checks that are meant to find it
 */
record ClusterBug(String name, Profile profile, Supplier<ClusterPorts> ports, List<String> checks) {
    private static final int SEEDS_MAX = 400;

    ClusterBug(String name, Profile profile, Supplier<ClusterPorts> ports, String... checks) {
        this(name, profile, ports, List.of(checks));
    }

    void assertFound() {
        Search.assertFound(
                name,
                checks,
                profile.seeds().limit(SEEDS_MAX).mapToObj(seed -> ClusterSimulation.run(seed, ports.get(), null)));
    }

    /** Plants a single-node bug in the first member. */
    static ClusterPorts inOneMember(Ports ports) {
        return in(1, ports);
    }

    /** Plants a single-node bug in every member. */
    static ClusterPorts inAll(Ports ports) {
        return in(Integer.MAX_VALUE, ports);
    }

    private static ClusterPorts in(int count, Ports ports) {
        return new ClusterPorts() {
            @Override
            public FileStore files(FileStore files, MemberProcess process) {
                return process.member() < count ? ports.files(files, process.bootNumber()) : files;
            }

            @Override
            public ClientLink clients(ClientLink link, MemberProcess process) {
                return process.member() < count ? ports.clients(link) : link;
            }

            @Override
            public KeyIndex index(KeyIndex index, MemberProcess process) {
                return process.member() < count ? ports.index(index) : index;
            }

            @Override
            public void afterCrash(SimDisk disk, MemberProcess process) {
                if (process.member() < count) {
                    ports.afterCrash(disk);
                }
            }
        };
    }

    @Override
    public String toString() {
        return name;
    }
}
