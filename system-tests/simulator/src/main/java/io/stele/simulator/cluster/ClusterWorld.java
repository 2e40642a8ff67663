package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.node.peer.Joining;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.Testbed;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ServerConfig;
import io.stele.simulator.Coverage;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.Prng;
import io.stele.simulator.SimTime;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Trace;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.cluster.check.ClusterReplyCheck;
import io.stele.simulator.cluster.check.Divergence;
import io.stele.simulator.cluster.check.LeaseCheck;
import io.stele.simulator.cluster.check.LevelCheck;
import io.stele.simulator.cluster.check.LockCheck;
import io.stele.simulator.cluster.check.RaftChecks;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.simulator.model.ReferenceModel;
import io.stele.storage.file.StorageException;
import io.stele.transport.peer.sim.SimPeerNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Drives a {@link Testbed} and its clients from a seed, and passes every event to the checks. */
final class ClusterWorld {
    private static final long LEASE_POLL_INTERVAL_NS = 100 * MS_NS;

    final ClusterRun run;

    // The parts of the run that most drivers and clients use.
    final Prng prng;
    final ClusterOptions options;
    final ClusterPorts ports;
    final SimTime time;
    final Scheduler scheduler;
    final Coverage coverage;
    final Trace trace;
    final CommittedPrefix prefix;

    final NetworkFaults networkFaults;
    final SimPeerNetwork network;
    final List<SimMember> members = new ArrayList<>();
    final List<ClusterClient> clients = new ArrayList<>();
    final List<WatchClient> watchers = new ArrayList<>();
    final List<LeaseClient> holders = new ArrayList<>();
    final List<ExactlyOnceClient> writers = new ArrayList<>();
    final RaftChecks raft;
    final ClusterReplyCheck answers;
    final LeaseCheck leases;
    final Rollout rollout;
    final LevelCheck levels;
    final LockCheck locks = new LockCheck();
    final BugSituations situations = new BugSituations(this);
    final BackupCheck backups = new BackupCheck(this);
    final Divergence divergence = new Divergence();
    final Testbed testbed;
    private final List<OldImages> images = new ArrayList<>();
    private int leaseSlot;
    private final StopCheck removals = new StopCheck();
    private long turnCount;
    private long lastCorrelationId;

    /** False once a script may have made several clusters of the members. */
    private boolean hasOneTimeline = true;

    /** Called when a member's process has ended. */
    Consumer<SimMember> onEnded = member -> {};

    ClusterWorld(Prng prng, ClusterOptions options, ClusterPorts ports, Consumer<String> listener) {
        this.prng = prng;
        this.options = options;
        this.ports = ports;
        run = new ClusterRun(prng, options, ports, listener);
        time = run.time;
        scheduler = run.scheduler;
        coverage = run.coverage;
        trace = run.trace;
        prefix = run.prefix;
        networkFaults = new NetworkFaults(this, options.networkFaults);
        testbed = new Testbed(options.memberCount, time, networkFaults);
        network = testbed.network().sealed(options.has(Feature.SEALED_FRAMES));
        rollout = new Rollout(this);
        levels = new LevelCheck(coverage, options.oldLevel());
        raft = new RaftChecks(this::trackedById, coverage);
        ReferenceModel model = options.once == null
                ? new ReferenceModel()
                : new ReferenceModel(options.once.sessionsMax, options.sessionCapacity());
        answers = new ClusterReplyCheck(model, prefix, coverage);
        leases = new LeaseCheck(time, answers.model(), coverage, options.driftPpmMax, options.electionMs * MS_NS);
        for (SimHost host : testbed.initialHosts()) {
            addMember(host);
        }
        for (int i = 0; i < options.workload.clientCount; i++) {
            clients.add(new ClusterClient(this, i));
        }
        for (int i = 0; options.watches != null && i < options.watches.clientCount; i++) {
            watchers.add(new WatchClient(this, i));
        }
        for (int i = 0; options.leases != null && i < options.leases.clientCount; i++) {
            holders.add(new LeaseClient(this, i));
        }
        for (int i = 0; options.once != null && i < options.once.clientCount; i++) {
            writers.add(new ExactlyOnceClient(this, i));
        }
        if (options.leases != null) {
            leaseSlot = scheduler.add(this::observeLeases);
            scheduler.set(leaseSlot, time.nanoTime() + LEASE_POLL_INTERVAL_NS);
        }
    }

    /** Adds a line to the trace. */
    void log(String line) {
        trace.log(line);
    }

    /**
     * Ends the checks that assume one timeline, while all members are stopped. Those of one member go on: its files,
     * its state, its feature level, and that it stops only with a cause.
     */
    void allowSeveralTimelines() {
        assert up().isEmpty();
        answers.checkLinearizability();
        hasOneTimeline = false;
    }

    boolean hasOneTimeline() {
        return hasOneTimeline;
    }

    void endEnvironment() {
        run.environment = Environment.NONE;
        network.deliverAll();
        members.forEach(SimMember::resume);
    }

    /** Starts a member that has been added to the cluster. */
    SimMember join(Joining joining, boolean hasClusterKeys) {
        SimMember member = addMember(testbed.addHost("m" + (members.size() + 1), joining));
        member.hasClusterKeys = hasClusterKeys;
        member.boot();
        return member;
    }

    private SimMember addMember(SimHost host) {
        SimMember member = new SimMember(this, members.size(), host);
        members.add(member);
        images.add(new OldImages(this, member));
        return member;
    }

    OldImages imagesOf(SimMember member) {
        return images.get(member.number);
    }

    private TrackedMember trackedById(long memberId) {
        SimMember member = memberById(memberId);
        return member == null ? null : member.tracked;
    }

    SimMember memberById(long memberId) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).memberId() == memberId) {
                return members.get(i);
            }
        }
        return null;
    }

    List<SimMember> up() {
        return members.stream().filter(SimMember::isUp).collect(Collectors.toCollection(ArrayList::new));
    }

    /** For the seeded clients, whose checks follow one timeline. */
    Optional<SimMember> anyUp(SplittableRandom random) {
        List<SimMember> up = hasOneTimeline ? up() : List.of();
        return up.isEmpty() ? Optional.empty() : Optional.of(up.get(random.nextInt(up.size())));
    }
    /** Stops the random requests of all clients. */
    void settleClients() {
        clients.forEach(ClusterClient::stop);
        watchers.forEach(WatchClient::settle);
        holders.forEach(LeaseClient::settle);
        writers.forEach(ExactlyOnceClient::settle);
    }

    /** The member that considers itself the leader in the highest term; null if there is none. */
    SimMember leader() {
        SimMember leader = null;
        for (SimMember member : members) {
            boolean leads = member.isLeader();
            if (leads
                    && (leader == null
                            || member.node().raft().term()
                                    > leader.node().raft().term())) {
                leader = member;
            }
        }
        return leader;
    }

    long nextCorrelationId() {
        return ++lastCorrelationId;
    }

    ServerConfig config(SimMember member, boolean forcesNew) {
        ClusterConfig cluster = member.host.flags(forcesNew);
        return NodeSettings.config(member.name, cluster, options.heartbeatMs, ports.electionMs(options.electionMs))
                .withFeatureLevelMax(ports.featureLevelMax(member.build().reportedLevel()));
    }

    // Events from members

    void onOpened(SimMember member) {
        trace.fold(member.number);
        trace.fold(member.node().log().lastIndex());
        if (!hasOneTimeline) {
            levels.onOpened(member.tracked);
            DiskCheck.running(member.node());
            return;
        }
        if (member.applied() > prefix.lastIndex()) {
            throw new Violation(
                    "atomicity",
                    member + " has the state of entry " + member.applied() + ", the last one applied was "
                            + prefix.lastIndex());
        }
        member.noteCatchUpIndex();
        situations.onOpened(member);
        member.rot.onOpened();
        raft.onOpened(member.tracked);
        levels.onOpened(member.tracked);
        divergence.check(member.tracked);
        if (member.rot.isDamaged()) {
            noteDamage(member);
        } else {
            DiskCheck.running(member.node());
        }
        log(member + ": recovered the state of entry " + member.applied() + ", log from "
                + member.node().log().firstIndex() + " to "
                + member.node().log().lastIndex());
        if (member.node().machine().indexes().catalog().building() != null) {
            coverage.note(Sometimes.INDEX_BUILD_RECOVERED);
        }
        if (member.node().log().lastIndex() > member.applied()) {
            coverage.note(Sometimes.RESTART_REPLAYED_LOG);
        }
    }

    private void noteDamage(SimMember member) {
        if (member.node().machine().members().membership().isEmpty()) {
            coverage.note(Sometimes.ROT_COST_STATE);
        }
    }

    void onNodeTurn(SimMember member) {
        trace.step(++turnCount);
        backups.onNodeTurn();
        trace.fold(member.number);
    }

    void onInstalled(SimMember member, long logIndex) {
        log(member + ": installed a snapshot as of entry " + logIndex);
        coverage.note(Sometimes.SNAPSHOT_INSTALLED);
        if (member.node().machine().indexes().catalog().byteCount() > 0) {
            coverage.note(Sometimes.INDEX_IN_SNAPSHOT);
        }
        if (logIndex > prefix.lastIndex()) {
            throw new Violation(
                    "snapshot", member + " installed the state of entry " + logIndex + ", which no member has applied");
        }
    }

    /** Without disk corruption, no member may be fenced, report corruption or have a vote floor. */
    private void checkNoFalseCorruption(SimMember member) {
        var node = member.node();
        boolean trusts = !node.isFenced()
                && !node.isClusterCorrupt()
                && node.superblock().voteFloorTerm() == 0;
        if (!trusts && members.stream().noneMatch(each -> each.rot.isDamaged())) {
            throw new Violation(
                    "trust",
                    member + " reports corruption of " + (node.isFenced() ? "its state" : "its peers or its log")
                            + ", although no disk was damaged");
        }
    }

    /** A member's duty cycle is over, and it has applied the entries after {@code from}. */
    void onMoved(SimMember member, long from, long to) {
        raft.onMoved(member.tracked);
        onApplied(member, from, to);
        member.noteCatchUpIndex();
        member.rot.noteDetection();
        checkNoFalseCorruption(member);
        removals.check(member, members, to != from);
        situations.onCycle(member, to > from);
        if (to != from && !member.node().isFenced()) { // a fenced member may have stopped within an entry
            levels.check(member.tracked);
            divergence.check(member.tracked);
        }
    }

    /** A member has applied the entries after {@code from}. */
    void onApplied(SimMember member, long from, long to) {
        for (long logIndex = from + 1; logIndex <= to; logIndex++) {
            if (prefix.onApplied(member.node().log(), logIndex)) {
                if (answers.onApplied(logIndex, prefix.entry(logIndex))) {
                    leases.onApplied(logIndex, prefix.entry(logIndex));
                }
                trace.fold(logIndex);
                backups.onApplied();
            }
        }
        if (to > from) {
            levels.onApplied(member.tracked, to == prefix.lastIndex());
        }
    }

    /** A node stopped, which is allowed only after a disk fault. */
    void onStopped(SimMember member, StorageException e) {
        boolean isFull = e.kind() == StorageException.Kind.NO_SPACE;
        boolean isExplainedByRot = member.rot.explains(e);
        boolean hasCause = member.diskFaults.errorHappened() || (isFull && member.disk.isLimited()) || isExplainedByRot;
        if (!hasCause) {
            throw new Violation("no failure without a cause", member + ": " + e.getMessage(), e);
        }
        if (run.isFaultPhaseOver && member.diskFaults.errorHappened()) {
            // The node learns of another thread's failed write only later, when the nemesis may have ended.
            coverage.note(Sometimes.STOPPED_ON_ERROR_AFTER_FAULT_PHASE);
            scheduler.once(time.nanoTime(), member::boot);
        }
        if (isExplainedByRot) {
            log(member + " stops: " + e.getMessage());
            return;
        }
        coverage.note(isFull ? Sometimes.NO_SPACE_STOPPED_NODE : Sometimes.ERROR_STOPPED_NODE);
        log(member + " stops: " + e.getMessage());
    }

    void onEnding(SimMember member) {
        if (member.isUp() && hasOneTimeline) {
            situations.onEnding(member);
            raft.onEnding(member.tracked);
            if (member.node().machine().indexes().queries().indexedCount() > 0) {
                coverage.note(Sometimes.SELECT_USED_POSTINGS);
            }
        }
    }

    void onEnded(SimMember member) {
        onEnded.accept(member);
    }

    /**
     * Tells the lease check about the leader. A leader knows all leases only once it has applied an entry of its own
     * term, which a stalled disk can delay long after the commit.
     */
    private void observeLeases() {
        scheduler.set(leaseSlot, time.nanoTime() + LEASE_POLL_INTERVAL_NS);
        SimMember leader = leader();
        if (leader == null
                || leader.node().machine().appliedTerm() != leader.node().raft().term()) {
            leases.observe(null, 0, false);
            return;
        }
        var raft = leader.node().raft();
        boolean isFree = raft.commitIndex() == raft.lastIndex()
                && leader.applied() == raft.commitIndex()
                && raft.commitIndex() == prefix.lastIndex()
                && !leader.isPaused()
                && !leader.node().isOutOfSpace();
        if (isFree && !reachesQuorum(leader)) {
            coverage.note(Sometimes.IDLE_LEADER_WITHOUT_QUORUM);
            isFree = false;
        }
        leases.observe(
                new LeaseCheck.Leader(
                        leader.number, leader.bootNumber(), raft.term(), time.nanoTime(), leader.sleptNs()),
                leader.applied(),
                isFree);
    }

    /** By the simulated network, and not by the leader's own view. */
    private boolean reachesQuorum(SimMember leader) {
        long[] voters = leader.node().raft().membership().voters();
        long reachedCount = LongStream.of(voters)
                .mapToObj(this::memberById)
                .filter(voter -> voter == leader
                        || (voter != null
                                && voter.isUp()
                                && !voter.isPaused()
                                && networkFaults.connects(leader, voter)))
                .count();
        return reachedCount > voters.length / 2;
    }

    // The run

    /** Runs all actors until that time. */
    void runTo(long timeNs) {
        boolean[] over = new boolean[1];
        scheduler.once(timeNs, () -> over[0] = true);
        while (!over[0]) {
            scheduler.takeNext();
        }
    }

    /** Runs all actors until the condition holds, and reports a liveness violation if that takes too long. */
    void runUntil(String what, long withinNs, BooleanSupplier condition) {
        long deadlineNs = time.nanoTime() + withinNs;
        while (!condition.getAsBoolean()) {
            if (time.nanoTime() > deadlineNs) {
                throw new Violation("liveness", "not within " + withinNs / MS_NS + " ms: " + what + ": " + describe());
            }
            scheduler.takeNext();
        }
    }

    String describe() {
        StringBuilder text = new StringBuilder();
        for (SimMember member : members) {
            text.append("\n    ").append(member).append(": ");
            if (member.isUp()) {
                var node = member.node();
                text.append(node.raft().role() + " term " + node.raft().term() + " log "
                        + node.log().firstIndex() + ".." + node.log().lastIndex() + " commit "
                        + node.raft().commitIndex() + " applied "
                        + node.machine().appliedIndex() + " members "
                        + node.raft().membership());
            } else {
                text.append(member.isGone ? "gone" : "down");
            }
        }
        watchers.forEach(watcher -> text.append(watcher.describe()));
        clients.forEach(client -> text.append(client.describe()));
        holders.forEach(holder -> text.append(holder.describe()));
        return text.append("\n    highest applied index: ")
                .append(prefix.lastIndex())
                .toString();
    }

    void noteRun() {
        coverage.run(time.nanoTime() - SimTime.BEGIN_NS);
        answers.noteLost();
    }

    SplittableRandom random(io.stele.simulator.Decision kind, long stream) {
        return prng.stream(kind, stream, turnCount);
    }
}
