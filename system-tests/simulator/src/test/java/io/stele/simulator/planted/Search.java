package io.stele.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.KnownSeeds;
import io.stele.simulator.Ports;
import io.stele.simulator.Verdict;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.ClusterSimulation;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.single.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Searches runs with a planted bug for a violation of the check that is meant to find it. */
final class Search {
    private static final int CLUSTER_SEEDS_MAX = 400;
    private static final int NODE_SEEDS_MAX = 1000;

    private final String name;
    private final LongStream seeds;
    private final List<String> checks;

    private Search(String name, LongStream seeds, List<String> checks) {
        this.name = name;
        this.seeds = seeds;
        this.checks = checks;
    }

    /**
     * @param name tells the searches of one test method apart
     * @param checks what the violation's message starts with: a check's name, optionally followed by more text
     */
    static Search in(String name, LongStream seeds, String... checks) {
        return new Search(name, seeds, List.of(checks));
    }

    /** A search in the profile's seeds, for a bug that these checks are meant to find. */
    static Search search(Profile profile, String... checks) {
        return in(profile.name(), profile.seeds().limit(CLUSTER_SEEDS_MAX), checks);
    }

    /** Likewise in the unfiltered seeds 1 to 200. */
    static Search searchFirstSeeds(String... checks) {
        return in("first", Profile.firstSeeds(), checks);
    }

    /** Creates the bug anew for each seed. */
    void inCluster(Supplier<ClusterPorts> bug) {
        assertFound(seed -> ClusterSimulation.run(seed, bug.get(), null));
    }

    /** Plants a single-node bug in the first member. */
    void inOneMember(Ports bug) {
        inCluster(() -> members(1, bug));
    }

    /** Plants a single-node bug in every member. */
    void inAllMembers(Ports bug) {
        inCluster(() -> members(Integer.MAX_VALUE, bug));
    }

    void inClients(Supplier<FlawedClients.Flaw> flaw) {
        inAllMembers(FlawedClients.of(flaw));
    }

    void inPeers(Supplier<FlawedPeers.Flaw> flaw) {
        inCluster(() -> FlawedPeers.of(flaw));
    }

    static ClusterPorts members(int count, Ports bug) {
        return new ClusterPorts() {
            @Override
            public Ports node(int member) {
                return member < count ? bug : Ports.NO_BUGS;
            }
        };
    }

    /** Searches the seeds of a single node. */
    static void inNode(Ports bug, String... checks) {
        in("node", LongStream.rangeClosed(1, NODE_SEEDS_MAX), checks)
                .assertFound(seed -> Simulation.run(seed, bug, null));
    }

    /**
     * Runs seeds until one violates an expected check. A run ends at its first violation, so a violation of another
     * check proves nothing about the expected one, and the search continues.
     */
    void assertFound(LongFunction<Verdict> run) {
        List<String> others = new ArrayList<>();
        boolean isFound = KnownSeeds.anyMatch(testName() + " " + name, seeds, seed -> {
            Verdict verdict = run.apply(seed);
            if (verdict.passed()) {
                return false;
            }
            others.add(verdict.violation().check());
            return checks.stream().anyMatch(verdict.violation().getMessage()::startsWith);
        });
        assertTrue(isFound, "the bug was not found by " + checks + "; other violations: " + others);
    }

    private static String testName() {
        StackWalker.StackFrame test = StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getMethodName().startsWith("should"))
                        .findFirst())
                .orElseThrow();
        return test.getFileName().replace("java", test.getMethodName());
    }
}
