package io.stele.simulator.cluster;

import io.stele.simulator.Decision;
import io.stele.simulator.Goal;
import io.stele.simulator.Goals;
import io.stele.simulator.NodeLogs;
import io.stele.simulator.Prng;
import io.stele.simulator.Rot;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One cluster run. In the fault phase, no safety check may fail. In the recovery phase, faults end and a quorum must
 * make progress.
 */
public final class ClusterSimulation {
    public static final Goals GOALS = Goals.of(
            Sometimes.Scope.CLUSTER,
            Stream.<Goal[]>of(ClusterFault.values(), BackgroundFault.values(), Rot.Kind.values(), Unfitness.values())
                    .flatMap(Stream::of)
                    .filter(fault -> fault != ClusterFault.CALM));

    private static final long JOIN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final ClusterWorld world;
    private final Nemesis nemesis;

    private ClusterSimulation(long seed, ClusterPorts ports, Consumer<String> listener) {
        Prng prng = new Prng(seed);
        ClusterOptions options = new ClusterOptions(prng);
        world = new ClusterWorld(prng, options, ports, listener);
        nemesis = new Nemesis(world);
    }

    /** Runs a seed. */
    public static Verdict run(long seed) {
        return run(seed, ClusterPorts.NO_BUGS, null);
    }

    /** Runs a seed; {@code listener} takes a readable trace and may be null. */
    public static Verdict run(long seed, ClusterPorts ports, Consumer<String> listener) {
        return run(seed, ports, listener, true, ClusterSimulation::injectFaults);
    }

    /** Runs a seed's cluster and clients with a script in place of the random faults, and then recovers as usual. */
    static Verdict runScript(long seed, ClusterPorts ports, Consumer<ClusterWorld> script) {
        return runScript(seed, ports, false, script);
    }

    /** With {@code mayHaveReplicas}, the seed's read replicas join while the script runs. */
    static Verdict runScript(long seed, ClusterPorts ports, boolean mayHaveReplicas, Consumer<ClusterWorld> script) {
        return run(seed, ports, null, mayHaveReplicas, simulation -> {
            simulation.nemesis.end();
            script.accept(simulation.world);
        });
    }

    private static Verdict run(
            long seed,
            ClusterPorts ports,
            Consumer<String> listener,
            boolean mayHaveReplicas,
            Consumer<ClusterSimulation> faultPhase) {
        NodeLogs.silence();
        ClusterSimulation simulation = new ClusterSimulation(seed, ports, listener);
        Violation violation = Violation.of(() -> simulation.run(mayHaveReplicas, faultPhase), simulation.world.trace);
        simulation.world.noteRun();
        return new Verdict("cluster seed " + seed, violation, simulation.world.trace.hash(), simulation.world.coverage);
    }

    private void injectFaults() {
        // A replica needs the newest feature level, which few clusters reach under faults.
        if (world.options.replicaCount > 0 && world.options.rolloutNs == 0) {
            nemesis.holdBackUntil(() -> world.members.stream().anyMatch(each -> each.mayBeReplica), JOIN_NS_MAX);
        }
        if (world.options.has(Feature.OVERLOAD)) {
            new Overloads(world).schedule();
        }
        world.runTo(world.time.nanoTime() + world.options.agingNs() + world.options.chaosNs);
    }

    private void run(boolean mayHaveReplicas, Consumer<ClusterSimulation> faultPhase) {
        world.log("cluster of " + world.options);
        for (SimMember member : world.members) {
            member.boot();
        }
        if (world.options.authChangeNs > 0) {
            new AuthAdministrator(world).schedule();
            for (int i = 0; i < AuthUser.COUNT; i++) {
                new AuthUser(world, i).schedule();
            }
        }
        if (world.options.has(Feature.PROBED_READS)) {
            new ProbingClient(world).schedule();
        }
        int replicaCount = mayHaveReplicas ? world.options.replicaCount : 0;
        Administrator administrator = world.options.membershipChangeIntervalNs == 0 && replicaCount == 0
                ? null
                : new Administrator(world, replicaCount);
        faultPhase.accept(this);
        nemesis.end();
        world.endEnvironment();
        world.rollout.finish();
        new Recovery(world, administrator, world.random(Decision.FAULT, 11)).run();
        world.answers.checkLinearizability();
        if (world.options.has(Feature.QUORUM_LOSS)) {
            new QuorumLoss(world).run();
        }
    }
}
