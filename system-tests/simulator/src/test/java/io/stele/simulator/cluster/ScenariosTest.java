package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.Role;
import io.stele.node.Node;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.sim.DiskFault;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts for situations that random faults reach too rarely. Every check of a seeded run applies to them. */
@Tag("slow")
class ScenariosTest {
    private static final int SEEDS_MAX = 40;
    private static final long TIMEOUT_NS = 60 * SECOND_NS;

    /** Such a leader lacks entries that later terms have committed, which does not violate leader completeness. */
    @Test
    void shouldAllowAPausedCandidateToWinATermThatIsOver() {
        assertReaches(
                Sometimes.ELECTED_IN_SUPERSEDED_TERM,
                seed -> ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
                    SimMember first = awaitLeader(world, 0);
                    first.pause(Long.MAX_VALUE);
                    await(world, "a candidate", () -> candidate(world) != null);
                    SimMember candidate = candidate(world);
                    long term = candidate.node().raft().term();
                    await(
                            world,
                            "its vote requests",
                            () -> candidate.node().superblock().term() == term);
                    candidate.pause(Long.MAX_VALUE);
                    first.resume();
                    awaitLeader(world, term);
                }));
    }

    /** The entries that it was truncating may or may not be there after the restart. */
    @Test
    void shouldAllowAMemberToCrashWhileItTruncatesItsLog() {
        assertReaches(
                Sometimes.STOPPED_WHILE_TRUNCATING_LOG,
                seed -> ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
                    SimMember first = awaitLeader(world, 0);
                    long term = first.node().raft().term();
                    world.members.stream()
                            .filter(member -> member != first)
                            .forEach(member -> world.networkFaults.cutBothWays(first, member));
                    ClusterClient client = ClusterClient.passive(world, 200);
                    client.connect(first);
                    client.send(new RequestWriter().put(new byte[] {'k'}, new byte[1], 0, 0), "uncommitted put");
                    long newTerm = awaitLeader(world, term).node().raft().term();
                    client.cut();
                    world.networkFaults.calm();
                    await(
                            world,
                            "the saved term",
                            () -> first.node().superblock().term() >= newTerm);
                    first.diskFaults.arm(seed % 3, DiskFault.CRASH_INSIDE);
                    world.runTo(world.time.nanoTime() + SECOND_NS);
                }));
    }

    /** The checks must see those entries, because clients may have received their replies. */
    @Test
    void shouldCheckTheEntriesThatALeaderAppliedInItsLastCycle() {
        assertReaches(Sometimes.STOPPED_IN_CYCLE_THAT_APPLIED, seed -> {
            CrashAfterApply crash = new CrashAfterApply();
            return ClusterSimulation.runScript(seed, crash, world -> {
                SimMember leader = awaitLeader(world, 0);
                crash.victim = leader;
                await(world, "the crash", () -> !leader.isUp());
            });
        });
    }

    /** The nemesis has ended before a script runs, so it restarts no member. */
    @Test
    void shouldRestartAMemberThatStopsOnAnInjectedErrorAfterTheFaultPhase() {
        assertReaches(
                Sometimes.STOPPED_ON_ERROR_AFTER_FAULT_PHASE,
                seed -> ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
                    SimMember leader = awaitLeader(world, 0);
                    int bootNumber = leader.bootNumber();
                    leader.diskFaults.arm(0, DiskFault.EIO);
                    await(world, "the restart", () -> leader.isUp() && leader.bootNumber() > bootNumber);
                }));
    }

    /** Its lease clock stops, so a lease may outlive its TTL by the length of the pauses. */
    @Test
    void shouldAllowLeasesToExpireLateOnALeaderThatPauses() {
        assertReaches(
                Sometimes.LEASE_SLEPT,
                seed -> ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
                    long tooShortForAnElectionNs = world.options.electionMs * MS_NS * 2 / 3;
                    for (int i = 0; i < 10; i++) {
                        awaitLeader(world, 0).pause(world.time.nanoTime() + tooShortForAnElectionNs);
                        world.runTo(world.time.nanoTime() + tooShortForAnElectionNs + SECOND_NS);
                    }
                }));
    }

    /** The leader wakes up without its peers, and finds entries and a claim of processes that it has never met. */
    @Test
    void shouldNotLetADeposedLeaderForkTheBackup() {
        Profile.FREQUENT_BACKUPS
                .seeds()
                .limit(3)
                .forEach(seed -> Seeds.passed(ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
                    long longEnoughNs = 2L * world.options.electionMs * MS_NS;
                    awaitLeader(world, 0);
                    world.runTo(world.time.nanoTime() + longEnoughNs);
                    SimMember deposed = awaitLeader(world, 0);
                    long term = deposed.node().raft().term();
                    deposed.pause(Long.MAX_VALUE);
                    world.networkFaults.isolate(deposed);
                    for (SimMember peer : world.members) {
                        if (peer != deposed) {
                            peer.kill();
                            peer.boot();
                        }
                    }
                    awaitLeader(world, term);
                    world.runTo(world.time.nanoTime() + longEnoughNs);
                    assertTrue(deposed.isLeader());
                    deposed.resume();
                    world.runTo(world.time.nanoTime() + longEnoughNs);
                    world.networkFaults.calm();
                })));
    }

    /** A replica ends its watches once it is behind, so the leader's log must move on within a short partition. */
    @Test
    void shouldKeepTheWatchesOfAReplicaThatInstallsASnapshot() {
        assertReaches(
                Sometimes.REPLICA_SENT_EVENTS_ACROSS_SNAPSHOT,
                Profile.WATCHED_REPLICAS,
                seed -> ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, true, world -> {
                    await(world, "a ready replica", () -> readyReplica(world) != null);
                    SimMember replica = readyReplica(world);
                    WatchClient watcher = world.watchers.get(0);
                    watcher.settle();
                    watcher.gatherAt(replica);
                    world.runTo(world.time.nanoTime() + SECOND_NS);
                    world.networkFaults.isolate(replica);
                    ClusterClient client = ClusterClient.passive(world, 200);
                    client.connect(awaitLeader(world, 0));
                    for (int i = 0; i < 100; i++) {
                        client.send(new RequestWriter().put(new byte[] {'k'}, new byte[1000], 0, 0), "put");
                        world.runTo(world.time.nanoTime() + 20 * MS_NS);
                    }
                    client.cut();
                    world.networkFaults.calm();
                    world.runTo(world.time.nanoTime() + 3 * SECOND_NS);
                }));
    }

    /** Crashes its victim at a disk call in the next duty cycle that applies an entry. */
    private static final class CrashAfterApply implements ClusterPorts {
        private SimMember victim;

        @Override
        public void afterTurn(Node node) {
            if (victim != null && victim.node() == node && node.machine().appliedIndex() > victim.applied()) {
                victim.diskFaults.arm(0, DiskFault.CRASH_BEFORE);
                victim = null;
                node.superblock()
                        .save(node.superblock().term(), node.superblock().vote());
            }
        }
    }

    /** A seed's timing can defeat a script, for example with a split vote, so it runs until one seed succeeds. */
    private static void assertReaches(Sometimes situation, LongFunction<Verdict> script) {
        assertReaches(situation, Profile.SCRIPTED, script);
    }

    private static void assertReaches(Sometimes situation, Profile profile, LongFunction<Verdict> script) {
        boolean isReached = profile.seeds()
                .limit(SEEDS_MAX)
                .mapToObj(script)
                .anyMatch(verdict -> Seeds.passed(verdict).coverage().count(situation) > 0);
        assertTrue(isReached, SEEDS_MAX + " seeds did not reach " + situation);
    }

    /** Waits for a leader of a later term than {@code afterTerm} that has committed an entry. */
    private static SimMember awaitLeader(ClusterWorld world, long afterTerm) {
        await(world, "a leader", () -> {
            SimMember leader = world.leader();
            return leader != null
                    && leader.node().raft().term() > afterTerm
                    && leader.node().raft().hasCommittedInTerm();
        });
        return world.leader();
    }

    private static SimMember candidate(ClusterWorld world) {
        return world.up().stream()
                .filter(member -> member.node().raft().role() == Role.CANDIDATE)
                .findFirst()
                .orElse(null);
    }

    private static SimMember readyReplica(ClusterWorld world) {
        return world.up().stream()
                .filter(member -> member.mayBeReplica && member.node().status().ready())
                .findFirst()
                .orElse(null);
    }

    private static void await(ClusterWorld world, String what, BooleanSupplier condition) {
        world.runUntil(what, TIMEOUT_NS, condition);
    }
}
