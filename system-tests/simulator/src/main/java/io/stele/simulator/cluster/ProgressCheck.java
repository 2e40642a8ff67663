package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks that a cluster serves while its {@link Environment} lasts: before any restart, after the leader has crashed,
 * after it has returned, and after all members have restarted. Each time, every running voter must complete a write and
 * a linearizable read within 2 s, ten election timeouts and {@link #STEPS} times the sum of sync and round trip.
 *
 * <p>It also makes the leader and a largest minority {@linkplain Unfitness unfit}. The other voters must serve then,
 * and again after their own restart, which gives the unfit members a chance to be elected.
 *
 * <p>Then a largest minority is off while one more voter is unfit. The cluster must not take writes that would exhaust
 * that voter's disk, and must serve as soon as the voter is fit again.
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
        run(null);
    }

    /** Likewise, and with a minority that is unfit for this reason, unless it is null. */
    void run(Unfitness unfitness) {
        world.runUntil("a leader", withinNs, () -> world.leader() != null);
        var membership = world.leader().node().raft().membership();
        List<SimMember> voters = world.up().stream()
                .filter(member -> membership.isVoter(member.memberId()))
                .toList();
        world.log("progress is checked with " + environment);
        world.run.environment = environment;
        serve("before any restart", voters);
        if (voters.size() >= 3) {
            world.runUntil("a leader", withinNs, () -> world.leader() != null);
            SimMember leader = world.leader();
            leader.kill();
            serve("after the leader's crash", voters);
            leader.boot();
            serve("after the former leader's return", voters);
            if (unfitness != null) {
                serveBesideUnfit(unfitness, voters);
                serve("after the unfit members' return", voters);
                resumeBesideOff(unfitness, voters);
            }
        }
        voters.forEach(SimMember::close);
        voters.forEach(SimMember::boot);
        serve("after a restart of all members", voters);
        world.endEnvironment();
    }

    private void serveBesideUnfit(Unfitness unfitness, List<SimMember> voters) {
        world.runUntil("a leader", withinNs, () -> world.leader() != null);
        List<SimMember> ordered = new ArrayList<>(voters);
        ordered.remove(world.leader());
        ordered.add(0, world.leader());
        List<SimMember> unfit = ordered.subList(0, (voters.size() - 1) / 2);
        List<SimMember> fit = ordered.subList(unfit.size(), voters.size());
        Runnable impose = () -> unfit.forEach(member -> unfitness.impose(world, member));
        String beside = "beside " + unfitness + " " + unfit;
        world.log("progress is checked " + beside);
        world.coverage.note(unfitness);
        impose.run();
        // A leader still takes writes until it has measured its free space.
        world.runTo(world.time.nanoTime() + world.options.electionMs * MS_NS);
        serve(beside, fit, impose);
        fit.forEach(SimMember::close);
        fit.forEach(SimMember::boot);
        serve("after a restart " + beside, fit, impose);
        if (unfit.stream().anyMatch(member -> member.isUp() && member.node().isOutOfSpace())) {
            world.coverage.note(Sometimes.SERVED_BESIDE_FULL_DISK);
        }
        unfit.forEach(member -> Unfitness.end(world, member));
    }

    private void resumeBesideOff(Unfitness unfitness, List<SimMember> voters) {
        world.runUntil("a leader", withinNs, () -> world.leader() != null);
        SimMember leader = world.leader();
        List<SimMember> followers =
                voters.stream().filter(member -> member != leader).toList();
        List<SimMember> off = followers.subList(0, (voters.size() - 1) / 2);
        boolean isLeaderUnfit =
                world.prng.stream(Decision.FAULT, "unfit beside off").nextBoolean();
        SimMember unfit = isLeaderUnfit ? leader : followers.get(off.size());
        String beside = unfitness + " " + unfit + " while " + off + " is off";
        world.log("progress is checked after " + beside);
        off.forEach(SimMember::powerCut);
        serve("while " + off + " is off", voters);
        unfitness.impose(world, unfit);
        long noticedNs = 4 * (world.options.electionMs * MS_NS + environment.syncNs() + environment.roundTripNs());
        if (unfitness == Unfitness.FULL_DISK) {
            refuseWrites(unfit, noticedNs, beside);
        } else {
            world.runTo(world.time.nanoTime() + noticedNs);
        }
        Unfitness.end(world, unfit);
        serve("after " + beside, voters);
        off.forEach(SimMember::boot);
        serve("after the return of " + off, voters);
    }

    /** Once a member has been full for {@code noticedNs} under one leader, that leader must acknowledge no put. */
    private void refuseWrites(SimMember full, long noticedNs, String beside) {
        long stepNs = world.options.heartbeatMs * MS_NS;
        long endNs = world.time.nanoTime() + 3 * noticedNs;
        long sinceNs = world.time.nanoTime();
        long term = 0;
        VoterClient writer = null;
        for (; world.time.nanoTime() < endNs && full.isUp(); world.runTo(world.time.nanoTime() + stepNs)) {
            Unfitness.FULL_DISK.impose(world, full);
            SimMember leader = world.leader();
            if (leader == null
                    || leader.node().raft().term() != term
                    || !full.node().isOutOfSpace()) {
                if (writer != null) {
                    break;
                }
                term = leader == null ? 0 : leader.node().raft().term();
                sinceNs = world.time.nanoTime();
            } else if (writer == null && world.time.nanoTime() - sinceNs >= noticedNs) {
                writer = new VoterClient(leader);
                writer.advance();
            } else if (writer != null && writer.client.isQuiet()) {
                if (VoterClient.hasSucceeded(writer.write)) {
                    throw new Violation("progress", "a put is acknowledged beside " + beside + world.describe());
                }
                break;
            }
        }
        if (writer != null) {
            writer.client.cut();
        }
    }

    private void serve(String when, List<SimMember> voters) {
        serve(when, voters, () -> {});
    }

    private void serve(String when, List<SimMember> voters, Runnable keepFaults) {
        long deadlineNs = world.time.nanoTime() + withinNs;
        List<VoterClient> clients =
                voters.stream().filter(SimMember::isUp).map(VoterClient::new).toList();
        while (!clients.stream().allMatch(VoterClient::isServed)) {
            if (world.time.nanoTime() > deadlineNs) {
                throw new Violation(
                        "progress",
                        "not all voters serve within " + withinNs / MS_NS + " ms " + when + ", with " + environment
                                + world.describe());
            }
            keepFaults.run();
            clients.forEach(VoterClient::advance);
            world.runTo(world.time.nanoTime() + world.options.heartbeatMs * MS_NS);
        }
        clients.forEach(voter -> voter.client.cut());
    }

    /** Repeats a write through one member until it succeeds, and then a read. */
    private final class VoterClient {
        private final ClusterClient client;
        private Call write;
        private Call read;

        VoterClient(SimMember member) {
            client = ClusterClient.passive(world, 200 + member.number);
            client.connect(member);
        }

        void advance() {
            write = repeat(write, () -> client.send(new RequestWriter().put(KEY, new byte[10], 0, 0), "progress put"));
            if (hasSucceeded(write)) {
                read = repeat(read, () -> client.send(new RequestWriter().get(KEY), "progress get"));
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
