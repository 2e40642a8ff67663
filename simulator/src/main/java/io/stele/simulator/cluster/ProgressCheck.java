package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Violation;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks that a cluster serves while its {@link Environment} lasts: at first, after the leader has crashed, after it
 * has returned, and after all members have restarted. Each time, every running voter must complete a write and a
 * linearizable read within 2 s, ten election timeouts and {@link #STEPS} times the sum of sync and round trip.
 */
final class ProgressCheck {
    /** A start takes up to 4 syncs for the handshake, 4 for an election, and 3 until a write is committed. */
    static final int STEPS = 25;

    private static final byte[] KEY = "k000".getBytes(StandardCharsets.US_ASCII);

    private final ClusterWorld world;
    private final Environment environment;
    private final long withinNs;

    ProgressCheck(ClusterWorld world, Environment environment) {
        this.world = world;
        this.environment = environment;
        withinNs = 2 * SECOND_NS
                + 10L * world.options.electionMs * MS_NS
                + STEPS * (environment.syncNs() + environment.roundTripNs());
    }

    /** The cluster must be healthy, with all its members up. */
    void run() {
        world.runUntil("a leader", withinNs, () -> world.leader() != null);
        var membership = world.leader().node().raft().membership();
        List<SimMember> voters = world.up().stream()
                .filter(member -> membership.isVoter(member.memberId()))
                .toList();
        world.log("progress is checked with " + environment);
        world.environment = environment;
        serve("at first", voters);
        if (voters.size() >= 3) {
            world.runUntil("a leader", withinNs, () -> world.leader() != null);
            SimMember leader = world.leader();
            leader.kill();
            serve("after the leader's crash", voters);
            leader.boot();
            serve("after the former leader's return", voters);
        }
        voters.forEach(SimMember::close);
        voters.forEach(SimMember::boot);
        serve("after a restart of all members", voters);
        world.endEnvironment();
    }

    private void serve(String when, List<SimMember> voters) {
        long deadlineNs = world.time.nanoTime() + withinNs;
        List<Prober> probers =
                voters.stream().filter(SimMember::isUp).map(Prober::new).toList();
        while (!probers.stream().allMatch(Prober::isServed)) {
            if (world.time.nanoTime() > deadlineNs) {
                throw new Violation(
                        "progress",
                        "not all voters serve within " + withinNs / MS_NS + " ms " + when + ", with " + environment
                                + world.describe());
            }
            probers.forEach(Prober::advance);
            world.runTo(world.time.nanoTime() + world.options.heartbeatMs * MS_NS);
        }
        probers.forEach(prober -> prober.client.cut());
    }

    /** Repeats a write through one member until it succeeds, and then a read. */
    private final class Prober {
        private final ClusterClient client;
        private Call write;
        private Call read;

        Prober(SimMember member) {
            client = ClusterClient.passive(world, 200 + member.number);
            client.connect(member);
        }

        void advance() {
            write = repeat(write, () -> client.send(new RequestWriter().put(KEY, new byte[10], 0, 0), "probe put"));
            if (hasSucceeded(write)) {
                read = repeat(read, () -> client.send(new RequestWriter().get(KEY), "probe get"));
            }
        }

        private Call repeat(Call last, Supplier<Call> next) {
            return hasSucceeded(last) || !client.isQuiet() ? last : next.get();
        }

        boolean isServed() {
            return hasSucceeded(read);
        }

        private static boolean hasSucceeded(Call call) {
            return call != null && call.outcome == Call.Outcome.ANSWERED && call.error() == null;
        }
    }
}
