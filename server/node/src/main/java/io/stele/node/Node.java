package io.stele.node;

import io.stele.backup.agent.BackupAgent;
import io.stele.consensus.Raft;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.leadership.WarmUpPolicy;
import io.stele.node.log.FileGuard;
import io.stele.node.log.MemberLevel;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.NodeIdentity;
import io.stele.node.log.RaftSetup;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.log.SyncAgent;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.platform.BackgroundBudget;
import io.stele.node.platform.CycleQuota;
import io.stele.node.platform.CycleTime;
import io.stele.node.platform.Wakeable;
import io.stele.node.recovery.OwnTimeline;
import io.stele.node.recovery.RemovalCheck;
import io.stele.node.recovery.TimelineCheck;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.request.RequestPipeline;
import io.stele.node.snapshot.BackupContext;
import io.stele.node.snapshot.BackupFeed;
import io.stele.node.snapshot.BackupHooks;
import io.stele.node.snapshot.SnapshotReceiver;
import io.stele.node.state.BackgroundWork;
import io.stele.node.state.CheckpointAgent;
import io.stele.node.state.SpaceAgent;
import io.stele.node.state.StateStore;
import io.stele.node.state.StateView;
import io.stele.node.state.StorageAgents;
import io.stele.node.state.WriterAgent;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.Wal;
import io.stele.transport.peer.PeerIdentity;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.server.ClientLink;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.agrona.CloseHelper;

/**
 * One node without its threads: recovers the durable state and wires the agents together. Production threads and the
 * simulator run the same agents.
 */
public final class Node implements AutoCloseable {
    private final FileStore files;
    private final FileGuard fileGuard;
    private final NodeIdentity identity;
    private final MemberMetadata metadata;
    private final Wal wal;
    private final Raft raft;
    private final StateStore state;
    private final PeerRegistry peers;
    private final NodeCounters counters;
    private final TimelineCheck timelineCheck;
    private final CycleTime time;
    private final RequestPipeline pipeline;
    private final NodeAgent nodeAgent;
    private final SyncAgent syncAgent;
    private final CheckpointAgent checkpointAgent;
    private final SpaceAgent spaceAgent;
    private final WriterAgent writerAgent = new WriterAgent();
    private final BackupFeed backupFeed;
    private final BackupAgent backupAgent;

    private boolean clean;

    private Node(
            NodeContext context,
            StorageRecovery.Recovered storage,
            NodeConfig config,
            PeerLink peerLink,
            ClientLink clientLink) {
        files = context.files;

        identity = storage.identity();
        metadata = storage.metadata();
        wal = storage.wal();
        long nowNs = context.clock.nanoTime();
        fileGuard = new FileGuard(context.files, context.recreatesDirectory, context.clock, nowNs);
        syncAgent = new SyncAgent(wal, metadata, fileGuard, context.clock);
        BackgroundBudget backgroundBudget = new BackgroundBudget(nowNs);
        checkpointAgent = new CheckpointAgent(wal, fileGuard, context.clock);
        spaceAgent = new SpaceAgent(metadata, storage.timelineFile(), wal, storage.space(), fileGuard);

        time = new CycleTime(context.clock, new CycleQuota(context.cycleQuotaNs));
        state = new StateStore(
                storage.exchange(),
                storage.space(),
                new StorageAgents(checkpointAgent, spaceAgent, writerAgent, fileGuard),
                new BackgroundWork(backgroundBudget, context.clock, context.growthWindowNs),
                context.clock,
                metadata,
                storage.state());
        Membership membership = state.machine().members().membership();
        raft = RaftSetup.start(config, metadata, wal, storage.appliedIndex(), membership, context.trace);
        MemberLevel level =
                new MemberLevel(metadata, context.featureLevel, config.server().featureLevelMax());
        level.adopt("the state", state.machine().featureLevel());
        ReplicatedLog log = new ReplicatedLog(raft, wal, metadata, syncAgent, spaceAgent::wake, level, context.files);
        peers = new PeerRegistry(config, peerLink, state, storage.seedMembers(), time.nanoTime());
        BackupContext backupContext = context.backup;
        backupFeed = backupContext == null
                ? null
                : new BackupFeed(
                        backupContext, identity, log, state, peers, backgroundBudget, context.clock, config.bootId());
        backupAgent = backupContext == null
                ? null
                : new BackupAgent(backupContext.forAgent(identity), backupFeed, context.clock, config.bootId());
        BackupHooks backup = backupFeed == null ? BackupHooks.NONE : backupFeed;
        Diagnostics diagnostics = new Diagnostics(
                config, log, state, peers, backup::status, context.threadUsage, context.requestTraces, time.nanoTime());
        counters = diagnostics.counters();
        timelineCheck = newTimelineCheck(context, storage, log, diagnostics);
        pipeline = new RequestPipeline(clientLink, state, time, config, log, peers, diagnostics, timelineCheck);
        nodeAgent = new NodeAgent(
                new Owners(config, time, log, state, peers, pipeline, diagnostics, backup, timelineCheck),
                metadata,
                new SnapshotReceiver(
                        log, state, peers, checkpointAgent, writerAgent, storage.exchange(), counters.snapshots()),
                context.cpuClock);
    }

    private TimelineCheck newTimelineCheck(
            NodeContext context, StorageRecovery.Recovered storage, ReplicatedLog log, Diagnostics diagnostics) {

        ClusterConfig cluster = context.config.cluster();
        List<MemberRecord> seedMembers = storage.seedMembers();
        TimelineFile file = storage.timelineFile();
        return new TimelineCheck(
                context.timelineQuery,
                () -> OwnTimeline.of(cluster, metadata, state.machine(), seedMembers),
                file.read(),
                report -> {
                    file.stage(report);
                    spaceAgent.wake();
                },
                peers,
                memberId -> diagnostics.peerMonitor().isActive(memberId, time.nanoTime()),
                new TimelineCheck.Consequences(
                        state.integrity(), new RemovalCheck(metadata, raft, state, peers, time.nanoTime()), log),
                time.nanoTime());
    }

    /** Recovers the node from its disk. Damage is a {@link StorageException}; a failure leaves nothing open. */
    public static Node open(NodeContext context) {
        StorageRecovery recovery = new StorageRecovery(context);
        PeerLink peerLink = null;
        ClientLink clientLink = null;
        try {
            StorageRecovery.Recovered storage = recovery.recover();
            context.files.watchMarkers();
            NodeIdentity identity = storage.identity();
            NodeConfig config = context.toConfig(identity);
            peerLink =
                    context.peers.apply(new PeerIdentity(identity.clusterId(), identity.memberId(), config.bootId()));
            clientLink = context.clients.apply(identity);
            return new Node(context, storage, config, peerLink, clientLink);
        } catch (RuntimeException | Error e) {
            CloseHelper.closeAll(e::addSuppressed, clientLink, peerLink, recovery);
            throw e;
        }
    }

    public NodeAgent nodeAgent() {
        return nodeAgent;
    }

    public SyncAgent syncAgent() {
        return syncAgent;
    }

    public CheckpointAgent checkpointAgent() {
        return checkpointAgent;
    }

    public SpaceAgent spaceAgent() {
        return spaceAgent;
    }

    public WriterAgent writerAgent() {
        return writerAgent;
    }

    /** Sets what runs the reads that fill the page cache; it must wake the node after each. Before threads start. */
    public void readers(Executor readers) {
        state.readers(readers);
    }

    /** Null without continuous backup. */
    public BackupAgent backupAgent() {
        return backupAgent;
    }

    /** Null without continuous backup; for the thread that runs the node's agent. */
    public BackupFeed backupFeed() {
        return backupFeed;
    }

    public NodeIdentity identity() {
        return identity;
    }

    public NodeCounters counters() {
        return counters;
    }

    /** The applied state; for the thread that runs the agents. */
    public StateView state() {
        return state;
    }

    /** The state machine itself; for the simulator and tests. */
    public StateMachine machine() {
        return state.inspectMachine();
    }

    /** The page store; for the thread that runs the agents. */
    public PageStore store() {
        return state.inspectPages();
    }

    /** The WAL; for the thread that runs the agents. */
    public Wal log() {
        return wal;
    }

    /** The superblock itself; for the simulator and tests. */
    public Superblock superblock() {
        return metadata.inspect();
    }

    /** The Raft core; for the thread that runs the agents. */
    public Raft raft() {
        return raft;
    }

    /** Requests a leadership transfer if this member leads; any thread. */
    public void transferLeadership() {
        nodeAgent.transferLeadership();
    }

    /**
     * Proposes, with the member's own authority, a learner that the leader promotes; any thread. The proposal may be
     * lost or refused: {@link #others} shows the outcome.
     */
    public void inviteMember(String peerUrls) {
        nodeAgent.inviteMember(peerUrls);
    }

    /** Like {@link #inviteMember}, for a read replica. */
    public void inviteReplica(String peerUrls) {
        pipeline.inviteReplica(peerUrls);
    }

    /** How long a leadership transfer may take on this cluster's disks and network; any thread. */
    public long transferTimeoutNs() {
        return nodeAgent.transferTimeoutNs();
    }

    /** For the thread that warms this member up. */
    public WarmUpPolicy warmUp() {
        return nodeAgent.warmUp();
    }

    /** The node's status; any thread. */
    public NodeStatus status() {
        return nodeAgent.status();
    }

    /** Whether the member list has had this member's name and client URLs since its start; any thread. */
    public boolean isPublished() {
        return nodeAgent.isPublished();
    }

    /** The other members, as of the applied state; any thread. */
    public List<MemberRecord> others() {
        return peers.others();
    }

    /** The running members of this timeline that the applied state lacks, without their names; any thread. */
    public List<MemberRecord> unlisted() {
        return nodeAgent.unlisted();
    }

    /** Whether the last checkpoint covers the current member list. */
    public boolean areMembersDurable() {
        return state.durableMemberChanges() == state.machine().members().changeCount();
    }

    /** Whether a recovery or restore has declared this member lost, so that it serves no requests; any thread. */
    public boolean isLost() {
        return state.lostReason() != null;
    }

    /** Whether a recovery has kept this member, which must be closed and opened again to follow it; any thread. */
    public boolean isKept() {
        return timelineCheck.isKept();
    }

    /** When this read replica last had all acknowledged writes, on the node's clock; empty if never. Any thread. */
    public OptionalLong currentAsOfNs() {
        return pipeline.currentAsOfNs();
    }

    /** This member's timeline and those that it supersedes, at most a few seconds old; any thread. */
    public TimelineReport timelineReport() {
        return timelineCheck.published();
    }

    /** What the peer port answers to a timeline query; for the thread that runs the agents. */
    public TimelineReport answerQuery(MemberTimeline sender) {
        return timelineCheck.answer(sender, time.nanoTime());
    }

    /** Whether the member is fenced: it serves no requests until it has installed a snapshot. Any thread. */
    public boolean isFenced() {
        return state.isFenced();
    }

    /** How often the member was fenced since the process started; any thread. */
    public long fencedCount() {
        return state.integrity().fencedCount();
    }

    /** Whether the members' states differ and no majority agrees, so that none serves requests; any thread. */
    public boolean isClusterCorrupt() {
        return state.isClusterCorrupt();
    }

    /** Whether this is a read replica that is behind or cut off; for the thread that runs the agents. */
    public boolean isBehind() {
        return pipeline.isBehind();
    }

    /** Whether writes that add data are refused because the disk is full; any thread. */
    public boolean isOutOfSpace() {
        return state.isDiskFull();
    }

    /** Whether data files were deleted or replaced, so that the member takes no writes; any thread. */
    public boolean areFilesLost() {
        return fileGuard.isLost();
    }

    /** For a thread that has failed: the end of the process must not take the last copy of a deleted file with it. */
    void saveLostFiles() {
        if (fileGuard.isLost()) {
            fileGuard.saveBeforeExit();
        }
    }

    /** Tells the agents how to wake each other; before threads start. */
    void wakers(Wakeable node, Wakeable sync, Wakeable checkpoint, Wakeable space) {
        nodeAgent.waker(node);
        pipeline.startThreads(node);
        syncAgent.wakers(node, sync);
        checkpointAgent.wakers(node, checkpoint);
        spaceAgent.wakers(node, space);
    }

    /** Makes {@link #close} leave a checkpoint behind, so that the next start replays nothing. */
    public void closeCleanly() {
        clean = true;
    }

    /** Closes the storage. The agents must have ended, the node's with {@code onClose}, which closes the links. */
    @Override
    public void close() {
        try {
            checkpointAgent.finishRetired();
            if (clean && !state.isFenced() && !fileGuard.isLost()) {
                state.finalCheckpoint();
            }
            if (timelineCheck.successor() != null) {
                TimelineFile.save(files, TimelineFile.SUCCESSOR, timelineCheck.successor());
            }
        } finally {
            AutoCloseable log = fileGuard.isLost() ? wal::closeFiles : wal;
            CloseHelper.closeAll(state, log, metadata, fileGuard::saveBeforeExit, files);
        }
    }
}
