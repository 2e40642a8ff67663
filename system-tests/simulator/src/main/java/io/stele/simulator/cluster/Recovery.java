package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.machine.index.IndexCatalog;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.LeaseOptions;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The recovery phase. Without faults, any quorum must serve within a bounded time. Then all members return and must
 * agree.
 */
final class Recovery {
    /** Exceeds the node's own longest wait, the 30 s timeout of a snapshot transfer. */
    private static final long TIMEOUT_NS = 90 * SECOND_NS;

    private static final int ELECTIONS = 40;

    /** Generous: without repairs, an election takes less than two election timeouts. */
    private static final int ELECTIONS_UNTIL_LED = 10;

    /** A member counts a sync and a round trip as at most this many election timeouts. */
    private static final long PACE_TIMEOUTS_MAX = 32;

    private static final long LED_NS = 2 * SECOND_NS;

    /** All leases that are not renewed have expired by then. {@code LeaseCheck} has the exact bound. */
    private static final long LEASES_NS = 3L * LeaseOptions.TTL_MAX * SECOND_NS;

    private final ClusterWorld world;
    private final Administrator administrator;
    private final SplittableRandom random;

    /** @param administrator null if the membership is fixed */
    Recovery(ClusterWorld world, Administrator administrator, SplittableRandom random) {
        this.world = world;
        this.administrator = administrator;
        this.random = random;
    }

    void run() {
        List<SimMember> core = core();
        world.log("the faults have ended, and only " + core + " run");
        for (SimMember member : world.members) {
            if (!core.contains(member) && member.isUp()) {
                member.kill();
            }
        }
        core.forEach(SimMember::boot);
        world.settleClients();
        if (administrator != null) {
            settle();
            core = world.options.membershipChangeIntervalNs == 0 ? core : core();
        }
        serve(core, pendingElectionNs());
        List<SimMember> all = new ArrayList<>(world.members);
        all.removeIf(member -> member.isGone);
        if (all.size() > core.size()) {
            world.log("all members return");
            world.coverage.note(Sometimes.MINORITY_REJOINED);
            all.forEach(SimMember::boot);
            serve(all);
        }
        for (SimMember member : all) {
            member.rot.requireDetection("serves");
            if (!member.rot.isDamaged()) {
                DiskCheck.running(member.node());
            }
            member.close();
            member.rot.checkRepair();
            if (!member.rot.isDamaged()) {
                DiskCheck.beforeStart(member.disk);
            }
        }
        for (SimMember member : all) {
            member.boot();
        }
        serve(all);
        world.runUntil(
                "the feature level that all members support",
                TIMEOUT_NS,
                () -> all.stream()
                        .allMatch(member -> member.isUp()
                                && member.node().machine().featureLevel()
                                        == member.build().reportedLevel()));
        world.runUntil(
                "the end of index builds and purges",
                TIMEOUT_NS,
                () -> all.stream().allMatch(Recovery::hasNoIndexWork));
        if (administrator != null) {
            world.runUntil("automatic promotions", TIMEOUT_NS, administrator::arePromotionsDone);
        }
        // A member that meets a damaged page stops serving, and so cannot be counted on for a quorum.
        if (!world.options.environment.equals(Environment.NONE)
                && all.stream().noneMatch(member -> member.rot.isDamaged())) {
            new ProgressCheck(world, world.options.environment).run(world.options.unfitness());
            serve(all);
        }
        readHistories(all);
        world.runUntil("the ends of all leases", LEASES_NS, world.leases::areAllOver);
        if (world.options.backup != null) {
            world.backups.finish(all);
        }
    }

    private static boolean hasNoIndexWork(SimMember member) {
        IndexCatalog catalog = member.isUp() ? member.node().machine().indexes().catalog() : null;
        return catalog != null && catalog.building() == null && catalog.dropped() == null;
    }

    /** Waits until the membership is final, and stops the removed members. */
    private void settle() {
        administrator.end();
        // The administrator's last request may still be in flight to the leader.
        long quietNs = world.time.nanoTime() + Administrator.TIMEOUT_NS;
        world.runUntil("a leader", TIMEOUT_NS + Administrator.TIMEOUT_NS, () -> {
            SimMember leader = world.leader();
            if (leader == null) {
                administrator.reconcile(); // it may lack the vote of a member that was added and not started
            }
            return leader != null
                    && world.time.nanoTime() >= quietNs
                    && leader.node().raft().hasCommittedInTerm()
                    && leader.applied() == leader.node().raft().lastIndex()
                    && leader.node().raft().membership().isVoter(leader.memberId())
                    && !administrator.mustWait();
        });
        administrator.retireAll();
    }

    /** A random majority of the voters and any of the replicas, or all. */
    private List<SimMember> core() {
        List<SimMember> core = new ArrayList<>(world.members);
        core.removeIf(member -> member.isGone);
        // A repair may need any of the other members.
        boolean isDamaged = core.stream().anyMatch(member -> member.rot.isDamaged());
        boolean mayLeaveSome = world.options.membershipChangeIntervalNs == 0 && random.nextBoolean() && !isDamaged;
        List<SimMember> replicas =
                core.stream().filter(member -> member.mayBeReplica).toList();
        core.removeAll(replicas);
        int majority = core.size() / 2 + 1;
        while (mayLeaveSome && core.size() > majority) {
            core.remove(random.nextInt(core.size()));
        }
        replicas.stream()
                .filter(replica -> !mayLeaveSome || random.nextBoolean())
                .forEach(core::add);
        return core;
    }

    /**
     * A member that voted during the faults scales its next election timeout by the sync and round trip that it
     * measured then. It waits for at most eight times their sum.
     */
    private long pendingElectionNs() {
        long saveNs = world.members.stream()
                .mapToLong(member -> member.diskAgents.voteSaveNs())
                .max()
                .orElse(0);
        long paceNs = saveNs + world.options.environment.roundTripNs();
        return 8 * Math.min(paceNs, PACE_TIMEOUTS_MAX * world.options.electionMs * MS_NS);
    }

    private void serve(List<SimMember> members) {
        serve(members, 0);
    }

    private void serve(List<SimMember> members, long pendingElectionNs) {
        long withinNs = TIMEOUT_NS + (long) ELECTIONS * world.options.electionMs * MS_NS;
        if (world.options.rotMax == 0) {
            long ledNs = LED_NS + (long) ELECTIONS_UNTIL_LED * world.options.electionMs * MS_NS;
            world.runUntil("a leader that commits", pendingElectionNs + ledNs, () -> isLed(members));
        }
        // An election may be under way, and a paused leader keeps its role until it learns of that.
        long decidedNs = world.time.nanoTime() + 2L * world.options.electionMs * MS_NS;
        world.runUntil("calm", withinNs, () -> world.time.nanoTime() >= decidedNs && isCalm(members));
        List<Call> calls = new ArrayList<>();
        List<ClusterClient> askers = new ArrayList<>();
        for (SimMember member : members) {
            if (!servesClients(member)) {
                continue; // a learner sends clients to the others
            }
            ClusterClient client = ClusterClient.passive(world, 100 + member.number);
            client.waitForEver();
            client.connect(member);
            askers.add(client);
            ask(client, calls);
        }
        world.runUntil("answers", withinNs, () -> askers.stream().allMatch(ClusterClient::isQuiet));
        for (Call call : calls) {
            if (call.mustSucceed && (call.outcome != Call.Outcome.ANSWERED || call.wasRefused)) {
                throw new Violation("liveness", call + " was not served by a healthy cluster");
            }
        }
        askers.forEach(ClusterClient::cut);
        world.writers.forEach(ExactlyOnceClient::settle);
        world.runUntil(
                "the outcomes of exactly-once writes",
                withinNs,
                () -> world.writers.stream().allMatch(ExactlyOnceClient::isSettled));
        world.runUntil("agreement", withinNs, () -> isCalm(members));
        world.runUntil("watches", withinNs, () -> world.watchers.stream().allMatch(WatchClient::isCaughtUp));
    }

    private boolean servesClients(SimMember member) {
        var members = world.leader().node().machine().members();
        return members.membership().isVoter(member.memberId()) || members.isReplica(member.memberId());
    }

    /** Reads the whole history of each voter and replica, because the newest values alone could hide an error. */
    private void readHistories(List<SimMember> members) {
        List<HistoryReader> readers = new ArrayList<>();
        for (SimMember member : members) {
            if (servesClients(member)) {
                readers.add(new HistoryReader(world, member));
            }
        }
        world.runUntil("all of history", TIMEOUT_NS, () -> readers.stream().allMatch(HistoryReader::isComplete));
        readers.forEach(HistoryReader::end);
    }

    /** Whether a leader has committed in its term, or must first send a snapshot. */
    private boolean isLed(List<SimMember> members) {
        SimMember leader = world.leader();
        return leader != null
                && (leader.node().raft().hasCommittedInTerm()
                        || members.stream()
                                .anyMatch(member -> member.isUp()
                                        && member.node().log().lastIndex() + 1
                                                < leader.node().log().firstIndex()));
    }

    /** Whether there is a leader, every member has applied its commit index, and no client is waiting. */
    private boolean isCalm(List<SimMember> members) {
        SimMember leader = world.leader();
        if (leader == null || !leader.node().raft().hasCommittedInTerm()) {
            return false;
        }
        long commit = leader.node().raft().commitIndex();
        for (SimMember member : members) {
            if (!member.isUp()
                    || member.node().raft().leaderId() != leader.memberId()
                    || member.node().machine().appliedIndex() != commit
                    || !member.node().status().ready()
                    || member.node().isBehind()
                    || member.node().isOutOfSpace()) {
                return false;
            }
        }
        return commit == world.prefix.lastIndex()
                && commit == leader.node().raft().lastIndex()
                && world.clients.stream().allMatch(ClusterClient::isQuiet)
                && world.holders.stream().allMatch(LeaseClient::isQuiet);
    }

    private void ask(ClusterClient client, List<Call> calls) {
        long revision = Math.max(1, world.answers.model().compactRevision()); // the oldest readable revision
        byte[] key = "k000".getBytes(StandardCharsets.US_ASCII);
        calls.add(send(client, new RequestWriter().put(key, new byte[10], 0, 0), "last put"));
        calls.add(send(client, new RequestWriter().everything(0), "everything"));
        calls.add(send(client, new RequestWriter().everything(revision), "everything at revision " + revision));
        calls.add(send(client, new RequestWriter().leases(), "leases"));
    }

    private Call send(ClusterClient client, RequestWriter request, String text) {
        Call call = client.send(request, text);
        // A member that meets a damaged page stops serving and steps down.
        call.mustSucceed = world.members.stream().noneMatch(member -> member.rot.isDamaged());
        return call;
    }
}
