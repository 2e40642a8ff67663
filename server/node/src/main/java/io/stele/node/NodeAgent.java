package io.stele.node;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.diagnostics.PhaseTimes.Phase;
import io.stele.node.leadership.DiskHealth;
import io.stele.node.leadership.LeaderHealth;
import io.stele.node.leadership.LeadershipTransfer;
import io.stele.node.leadership.WarmUpPolicy;
import io.stele.node.log.LogListener;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.maintenance.AlarmKeeper;
import io.stele.node.maintenance.AutoCompactor;
import io.stele.node.maintenance.BudgetCompactor;
import io.stele.node.maintenance.Checkpoints;
import io.stele.node.maintenance.CorruptionCheck;
import io.stele.node.maintenance.DiskReporter;
import io.stele.node.maintenance.FeatureLevelUpgrade;
import io.stele.node.maintenance.IndexBuilder;
import io.stele.node.maintenance.SessionExpiry;
import io.stele.node.maintenance.StateRepair;
import io.stele.node.maintenance.StopQueueKeeper;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.peer.ProvisionalPeers;
import io.stele.node.platform.CycleTime;
import io.stele.node.platform.TickSchedule;
import io.stele.node.platform.Wakeable;
import io.stele.node.read.ViewPublisher;
import io.stele.node.recovery.IncarnationHandshake;
import io.stele.node.recovery.TimelineCheck;
import io.stele.node.request.RequestPipeline;
import io.stele.node.snapshot.BackupHooks;
import io.stele.node.snapshot.SnapshotReceiver;
import io.stele.node.snapshot.SnapshotSenders;
import io.stele.node.state.BackgroundWork.Need;
import io.stele.node.state.StateStore;
import io.stele.storage.file.StorageException;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * The single writer: all state of the node changes in {@link #doWork()}, on one thread, in these phases.
 *
 * <pre>
 *   receive     ticks, peer frames, client requests, completed fsyncs
 *   replicate   append to the WAL; appends and acknowledgements leave
 *   apply       committed entries, their replies and their watch events
 *   supervise   membership, alarms, corruption check, leadership transfer, index builds, backup
 *   respond     confirmed reads; on a tick, timeouts; flush both links
 *   continue    slices of long reads and of unsynced watchers, after what was ready has left
 *   maintain    checkpoints, compaction, page reclamation
 * </pre>
 *
 * <p>After a cycle without work, the node sleeps until the earliest deadline of its parts, or until input arrives.
 */
public final class NodeAgent implements Agent {
    private interface Work {
        /** Returns the work count. {@code isBusy}: whether an earlier phase of this cycle had work. */
        int run(boolean isBusy, long nowNs);
    }

    private record Step(Phase phase, Work work) {}

    /** A table, so that the JIT compiler takes each phase alone, and a new branch in one does not discard them all. */
    private final List<Step> cycle = List.of(
            new Step(Phase.RECEIVE, (isBusy, nowNs) -> receive(nowNs)),
            new Step(Phase.REPLICATE, (isBusy, nowNs) -> replicate(nowNs)),
            new Step(Phase.APPLY, (isBusy, nowNs) -> apply(isBusy)),
            new Step(Phase.SUPERVISE, (isBusy, nowNs) -> supervise(nowNs)),
            new Step(Phase.RESPOND, (isBusy, nowNs) -> respond(nowNs)),
            new Step(Phase.CONTINUE, this::continueReads),
            new Step(Phase.MAINTAIN, this::maintain));

    private final CycleTime time;
    private final long tickNs;
    private final TickSchedule ticks;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateStore state;
    private final PeerRegistry peers;
    private final RequestPipeline pipeline;
    private final ViewPublisher views;
    private final Diagnostics diagnostics;
    private final RaftSender sender;
    private final PeerTraffic traffic;
    private final Applier applier;
    private final ProvisionalPeers provisionalPeers;
    private final IncarnationHandshake handshake;
    private final CorruptionCheck corruptionCheck;
    private final NodeConfig config;
    private final StateRepair recovery;
    private final DiskHealth disk;
    private final LeaderHealth health;
    private final LeadershipTransfer transfer;
    private final WarmUpPolicy warmUp;
    private final AutoCompactor compactor;
    private final BudgetCompactor budgetCompactor;
    private final DiskReporter diskReporter;
    private final AlarmKeeper alarms;
    private final IndexBuilder indexBuilder;
    private final SessionExpiry sessionExpiry;
    private final FeatureLevelUpgrade upgrade;
    private final StopQueueKeeper stopQueue;
    private final Checkpoints checkpoints;
    private final BackupHooks backup;
    private final TimelineCheck timelineCheck;
    private final LogListener logOutput = new LogOutput();
    private final Runnable acknowledgeFsync = this::acknowledgeFsync;
    private Wakeable waker = Wakeable.NEVER_ASLEEP;
    private long lastCycleNs;
    private long lastAwakeNs;
    private boolean areTimersDue;

    /** Whether Raft has sent more than a commit index since the last flush. */
    private boolean hasUrgentOutput;

    private boolean hasSentHeartbeat;
    private long sleepNs;
    private volatile NodeStatus status = new NodeStatus(false, false, false, 0, 0, false, false, false, false);
    private volatile boolean isPublished;

    NodeAgent(Owners owners, MemberMetadata metadata, SnapshotReceiver receiver, NanoClock cpuClock) {
        config = owners.config();
        time = owners.time();
        tickNs = config.tickNs();
        ticks = new TickSchedule(tickNs);
        log = owners.log();
        raft = log.status();
        state = owners.state();
        peers = owners.peers();
        pipeline = owners.pipeline();
        views = pipeline.views();
        diagnostics = owners.diagnostics();
        backup = owners.backup();
        timelineCheck = owners.timelineCheck();

        long nowNs = time.advance();
        SnapshotSenders snapshots = new SnapshotSenders(
                config, log, state, peers, diagnostics.counters().snapshots(), backup, nowNs);
        sender = new RaftSender(
                log, views, peers, snapshots, diagnostics.counters().roundTrips());
        applier = new Applier(
                log, state, pipeline.completions(), views, time, diagnostics, backup, this::yieldBetweenLongSteps);
        provisionalPeers = new ProvisionalPeers(raft, state, peers);
        handshake = new IncarnationHandshake(config, metadata, log, state, peers, provisionalPeers, nowNs);
        corruptionCheck = new CorruptionCheck(raft, state, state.integrity(), state.digests(), peers, tickNs, nowNs);
        recovery = new StateRepair(log, state, peers, snapshots, pipeline::onFenced);
        traffic = new PeerTraffic(
                sender,
                snapshots,
                receiver,
                new PeerTraffic.Repairs(corruptionCheck, recovery),
                handshake,
                provisionalPeers,
                owners);
        disk = new DiskHealth(log, state, nowNs);
        health = new LeaderHealth(log.leadership(), disk, state, cpuClock, config, nowNs);
        transfer =
                new LeadershipTransfer(log.leadership(), state, peers, health, diagnostics.leadership(), config, nowNs);
        warmUp = new WarmUpPolicy(raft, peers, health, diagnostics.counters().snapshots(), nowNs);
        compactor = new AutoCompactor(raft, state, pipeline, config.server().autoCompaction(), nowNs);
        budgetCompactor = new BudgetCompactor(raft, state, pipeline, config.server(), nowNs);
        diskReporter = new DiskReporter(raft, state, pipeline, config.server(), nowNs);
        alarms = new AlarmKeeper(raft, state, state.integrity(), pipeline.quota(), pipeline);
        indexBuilder = new IndexBuilder(raft, state, pipeline, nowNs);
        sessionExpiry = new SessionExpiry(raft, state, pipeline, config.electionTimeoutNs(), nowNs);
        upgrade = new FeatureLevelUpgrade(raft, log.level(), state, peers, pipeline);
        stopQueue = new StopQueueKeeper(raft.memberId(), state, pipeline, nowNs);
        checkpoints = new Checkpoints(config, log, state, diagnostics.counters(), snapshots, backup);
        state.callbacks(this::yieldDuringApply, pipeline::afterSnapshotInstall);
    }

    @Override
    public void onStart() {
        lastCycleNs = time.advance();
        lastAwakeNs = time.awakeNs();
        ticks.start(lastCycleNs);
    }

    @Override
    public int doWork() {
        try {
            time.beginCycle();
            int workCount = 0;
            for (int i = 0; i < cycle.size(); i++) {
                Step step = cycle.get(i);
                int stepCount = step.work.run(workCount > 0, time.nanoTime());
                diagnostics.phases().onEnded(step.phase, stepCount, time.endPhase());
                workCount += stepCount;
            }
            sleepNs = workCount > 0 ? 0 : untilEarliestDeadlineNs(time.nanoTime());
            time.planSleep(sleepNs);
            waker.sleepAtMost(sleepNs);
            return workCount;
        } catch (StorageException e) {
            if (!canRepairFromPeers(e)) {
                throw e;
            }
            state.integrity().fence(e.getMessage());
            return 1 + drainLog(); // a cycle never ends with Raft ahead of the WAL
        }
    }

    /** Timeouts need no deadline of their own: they are checked on a tick, and so at least once per heartbeat. */
    private long untilEarliestDeadlineNs(long nowNs) {
        long tickDueNs = ticks.sleepNs(state.hasBackgroundWork() ? 1 : raft.ticksUntilDue(), nowNs);
        long earliestNs = dueNs(Math.min(tickDueNs, peers.sleepNs()));
        earliestNs = earlier(state.backgroundDelayNs(), earliestNs);
        earliestNs = earlier(indexBuilder.delayNs(nowNs), earliestNs);
        earliestNs = earlier(sender.delayNs(nowNs), earliestNs);
        return Math.max(1, earliestNs);
    }

    /** A delay of 0 stands for no deadline. */
    private static long earlier(long delayNs, long otherNs) {
        return delayNs > 0 ? Math.min(delayNs, otherNs) : otherNs;
    }

    private int receive(long nowNs) {
        time.quota().onCycle(nowNs);
        diagnostics.onCycle(nowNs - lastCycleNs, time.awakeNs() - lastAwakeNs, nowNs);
        lastCycleNs = nowNs;
        lastAwakeNs = time.awakeNs();
        state.updateSpacePolicy();
        state.pollDiskReads(nowNs, time.activeNs());
        int workCount = tick(nowNs) + traffic.doWork(nowNs);
        int requestCount = pipeline.poll(nowNs);
        if (requestCount > 0) {
            state.onRequest(nowNs);
        }
        return workCount + requestCount + advanceDurableIndex(nowNs);
    }

    private int replicate(long nowNs) {
        int workCount = handshake.doWork(nowNs);
        reportHealth(nowNs);
        views.publishState();
        workCount += pipeline.dispatch(nowNs) + drainLog();
        if (hasSentHeartbeat) {
            hasSentHeartbeat = false;
            corruptionCheck.onHeartbeat(nowNs);
        }
        sendFirst();
        return workCount + applier.fetchAhead();
    }

    /** No message waits for applies or reads, except a bare commit index: the leader's own clients come first. */
    private void sendFirst() {
        if (hasUrgentOutput || !raft.isLeader()) {
            hasUrgentOutput = false;
            peers.flush();
        }
    }

    /** The I/O threads learn of a term or a commit index before any peer does. */
    private int drainLog() {
        views.publishRaft();
        return log.drain(logOutput);
    }

    private void reportHealth(long nowNs) {
        log.leadership().mayCampaign(handshake.mayCampaign());
        health.report(nowNs, time.awakeNs(), time.activeNs());
    }

    private int apply(boolean isBusy) {
        int workCount = applier.doWork(acknowledgeFsync);
        return workCount + pipeline.afterApply(isBusy || workCount > 0, time.nanoTime());
    }

    private void acknowledgeFsync() {
        advanceDurableIndex(time.nanoTime());
        drainLog();
        sendFirst();
    }

    private int supervise(long nowNs) {
        disk.onCycle(applier.waitingFor(), time.nanoTime(), time.awakeNs());
        return alarms.doWork(nowNs)
                + upgrade.doWork()
                + indexBuilder.doWork(nowNs)
                + budgetCompactor.doWork(nowNs)
                + peers.doWork(nowNs)
                + corruptionCheck.doWork(nowNs)
                + recovery.doWork(nowNs)
                + transfer.doWork(nowNs)
                + backup.doWork(nowNs);
    }

    private int respond(long nowNs) {
        int workCount = pipeline.serve(nowNs) + (areTimersDue ? runTimers(nowNs) : 0);
        pipeline.flush();
        peers.flush();
        if (!status.ready()
                || !state.serves()
                || status.followsEtcd() != state.machine().followsEtcd()) {
            publishStatus(nowNs);
        } else if (!isPublished) {
            isPublished = config.isListedIn(state.machine());
        }
        return workCount;
    }

    private int continueReads(boolean isBusy, long nowNs) {
        int workCount = pipeline.continueReads(isBusy, nowNs);
        if (workCount > 0) {
            pipeline.flush();
            peers.flush();
        }
        return workCount;
    }

    private int maintain(boolean isBusy, long nowNs) {
        int workCount = checkpoints.doWork(nowNs);
        boolean needsSpace = pipeline.needsSpace() || budgetCompactor.isExceeded();
        Need need = checkpoints.isReplaying() ? Need.REPLAY : needsSpace ? Need.SPACE : Need.USUAL;
        workCount += state.doBackgroundWork(isBusy || workCount > 0, need, nowNs);
        return workCount + backup.doBackgroundWork(nowNs);
    }

    /** The ticks that have passed precede the messages that have arrived meanwhile. */
    private int tick(long nowNs) {
        int count = ticks.take(raft.ticksUntilDue(), nowNs);
        if (count == 0) {
            return 0;
        }
        publishStatus(nowNs);
        for (int i = 0; i < count; i++) {
            log.tick();
        }
        handshake.pingSilentLeader();
        areTimersDue = true;
        return 1;
    }

    /** Once per tick, but never in the middle of an apply. */
    private int runTimers(long nowNs) {
        areTimersDue = false;
        diagnostics.onTick(disk.stall(), disk.isHung(), disk.slowness(), disk.fsyncWaitNs(), nowNs);
        timelineCheck.onTick(nowNs);
        stopQueue.onTick(nowNs);
        diskReporter.onTick(nowNs);
        warmUp.onTick(nowNs);
        warmUp.onApplied(state.machine().revision(), status.ready() && status.appliedIndex() >= traffic.leaderCommit());
        return pipeline.expire(nowNs)
                + compactor.doWork(nowNs)
                + provisionalPeers.doWork()
                + upgrade.onTick(nowNs)
                + sessionExpiry.onTick(nowNs);
    }

    private int advanceDurableIndex(long nowNs) {
        int workCount = log.advanceDurableIndex();
        if (workCount > 0) {
            pipeline.completions().onDurable(raft.durableIndex(), nowNs);
        }
        return workCount;
    }

    /** Ticks Raft and handles heartbeats and votes during a long apply, so that a slow entry causes no election. */
    private void yieldDuringApply() {
        if (time.source().nanoTime() - time.nanoTime() >= tickNs) {
            pollAndTick();
        }
    }

    private void pollAndTick() {
        long nowNs = time.advance();
        tick(nowNs);
        traffic.pollControlMessages();
        sender.doWork(nowNs);
        advanceDurableIndex(nowNs);
        reportHealth(nowNs);
        drainLog();
        peers.flush();
    }

    /** Likewise between the copies of a long entry. */
    private void yieldBetweenLongSteps() {
        health.onLongEntry(time.source().nanoTime());
        pollAndTick();
    }

    /** Whether the failure is a damaged page, of which another voter has a copy. */
    private boolean canRepairFromPeers(StorageException failure) {
        Membership membership = raft.membership();
        return failure.kind() == StorageException.Kind.CORRUPT
                && !log.isDamaged()
                && !state.isFenced()
                && !membership.isEmpty()
                && !membership.isSoleVoter(raft.memberId());
    }

    private void publishStatus(long nowNs) {
        long appliedIndex = state.machine().appliedIndex();
        boolean led = raft.isLed() && state.lostReason() == null;
        boolean ready = led
                && state.serves()
                && pipeline.hasCaughtUp()
                && raft.commitIndex() > 0
                && appliedIndex >= raft.commitIndex();
        status = new NodeStatus(
                ready,
                pipeline.lacksState(),
                state.machine().followsEtcd(),
                state.machine().revision(),
                appliedIndex,
                led,
                transfer.isNeededAsLeader(nowNs) || pipeline.hasRequestsOfEarlierTerm(),
                timelineCheck.isRemoved(nowNs),
                traffic.isDuplicate());
    }

    boolean isPublished() {
        return isPublished;
    }

    public void waker(Wakeable value) {
        waker = value;
    }

    /** Requests a leadership transfer; any thread. {@link NodeStatus#leads} shows when it is done. */
    void transferLeadership() {
        transfer.request();
    }

    long transferTimeoutNs() {
        return transfer.shutdownTimeoutNs();
    }

    /** This member's part in the replicated stop queue; any thread. */
    public StopQueueKeeper stopQueue() {
        return stopQueue;
    }

    List<MemberRecord> unlisted() {
        return provisionalPeers.members();
    }

    void inviteMember(String peerUrls) {
        pipeline.inviteMember(peerUrls);
    }

    WarmUpPolicy warmUp() {
        return warmUp;
    }

    /** As of the last tick; any thread. */
    NodeStatus status() {
        return status;
    }

    /** Time until a cycle is due without a wake-up, at most {@code otherwise}. */
    public long dueNs(long otherwise) {
        return earlier(pipeline.nextOutputDelayNs(), otherwise);
    }

    /** How long the node may sleep after the last cycle. */
    public long sleepNs() {
        return sleepNs;
    }

    /** Long ranges in progress; for tests. */
    public int openScanCount() {
        return pipeline.openScanCount();
    }

    /** Reads that wait for the disk; for tests. */
    public int parkedReadCount() {
        return pipeline.parkedReadCount();
    }

    /** Batches of old events that were read for the watches of several connections at once; for tests. */
    public long sharedWatchStepCount() {
        return pipeline.sharedWatchStepCount();
    }

    /** Leadership transfers for a fault of this member; for tests. */
    public long transferCount() {
        return transfer.transferCount();
    }

    /** Closes the links, which belong to this thread. */
    @Override
    public void onClose() {
        views.publishStop();
        traffic.close();
        backup.unpin();
        CloseHelper.closeAll(peers, pipeline); // the peers' sockets are watched in the client link's event loop
    }

    @Override
    public String roleName() {
        return "stele-node";
    }

    private final class LogOutput implements LogListener {
        @Override
        public void onRoleChanged() {
            diagnostics.leadership().onChange(time.nanoTime());
        }

        @Override
        public void installSnapshot() {
            pipeline.beforeSnapshotInstall();
            backup.unpin();
            state.installSnapshot();
        }

        @Override
        public void onOverwritten(long logIndex) {
            pipeline.completions().onOverwritten(logIndex);
        }

        @Override
        public void send(Message message) {
            if (message.type() == MessageType.HEARTBEAT) {
                message.cannotCommit(diagnostics.cannotCommit());
                hasSentHeartbeat = true;
            } else if (message.type() == MessageType.APPEND_REPLY) {
                message.commitMayWait(!pipeline.servesClients());
            }
            hasUrgentOutput |= message.type() != MessageType.APPEND || message.entryCount() > 0;
            sender.send(message, time.nanoTime());
        }

        @Override
        public void onCommitted(long logIndex) {
            views.publishRaft();
            applier.onCommitted(logIndex);
        }

        @Override
        public void onReadIndex(long requestId, long readIndex) {
            if (!backup.onReadIndex(requestId, readIndex)) {
                pipeline.onReadIndex(requestId, readIndex, time.nanoTime());
            }
        }

        @Override
        public void onReadIndexFailed(long requestId) {
            if (!backup.onReadIndexFailed(requestId)) {
                pipeline.onReadIndexFailed(requestId);
            }
        }
    }
}
