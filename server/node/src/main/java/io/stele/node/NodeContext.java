package io.stele.node;

import io.stele.consensus.RaftConfig;
import io.stele.consensus.RaftTrace;
import io.stele.index.KeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MemberRecord;
import io.stele.node.diagnostics.RequestTraces;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.NodeIdentity;
import io.stele.node.peer.Joining;
import io.stele.node.platform.CycleQuota;
import io.stele.node.platform.ThreadUsage;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.node.recovery.rules.TimelineQuery;
import io.stele.node.snapshot.BackupContext;
import io.stele.node.state.SpaceListener;
import io.stele.node.watch.WatchLimits;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.WatchedFileStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.WalContext;
import io.stele.transport.peer.PeerIdentity;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.server.ClientLink;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.NanoClock;

/** A node's environment: its disk, links and clock. All must be set; the node closes all but the clock. */
public final class NodeContext {
    ServerConfig config;
    WatchedFileStore files;
    boolean watchesFiles = true;
    boolean recreatesDirectory;
    Supplier<KeyIndex> index;
    Function<NodeIdentity, ClientLink> clients;
    Function<PeerIdentity, PeerLink> peers = identity -> PeerLink.NONE;
    Supplier<Joining> joining = () -> {
        throw new IllegalStateException("no cluster to join is configured");
    };
    TimelineQuery timelineQuery;
    boolean recovers;
    List<KeptMember> keptMembers = List.of();
    ToLongFunction<List<MemberRecord>> knownRevision = others -> RevisionJump.UNKNOWN;
    NanoClock clock;
    NanoClock cpuClock = () -> 0;
    Supplier<ThreadUsage> threadUsage = () -> ThreadUsage.UNKNOWN;
    long cycleQuotaNs = CycleQuota.DEFAULT_NS;
    long seed;
    UnaryOperator<WalContext> log = UnaryOperator.identity();
    UnaryOperator<PageStoreContext> pages = UnaryOperator.identity();
    UnaryOperator<MachineLimits> machine = UnaryOperator.identity();
    int featureLevel = FeatureLevel.CURRENT;
    long checkpointBytes;
    long walRetainedBytes;
    long leaseCheckpointMs = TimeUnit.MINUTES.toMillis(5);
    int leaderPriority = RaftConfig.LEADER_PRIORITY_DEFAULT;
    boolean hasClusterKeys = true;
    BooleanSupplier inviting = () -> false;
    long growthWindowNs = TimeUnit.SECONDS.toNanos(5);

    RaftTrace trace = RaftTrace.NONE;
    long reserveBytes = -1;
    long ballastBytes = -1;
    WatchLimits watchLimits = new WatchLimits();
    BackupContext backup;
    RequestTraces requestTraces;
    SpaceListener spaceListener = (outOfSpace, freeBytes) -> {};

    public NodeContext config(ServerConfig value) {
        config = value;
        return this;
    }

    /** The disk. */
    public NodeContext files(FileStore value) {
        files = new WatchedFileStore(value, name -> watchesFiles && StorageRecovery.needs(name));
        return this;
    }

    /** False for a member with scratch data, which need not notice that its files are deleted. */
    public NodeContext watchesFiles(boolean value) {
        watchesFiles = value;
        return this;
    }

    /** Whether the member creates its directory again, in order to put deleted files back. */
    public NodeContext recreatesDirectory(boolean value) {
        recreatesDirectory = value;
        return this;
    }

    /** Makes the key index; called once, possibly concurrently with recovery. */
    public NodeContext index(Supplier<KeyIndex> value) {
        index = value;
        return this;
    }

    /** Makes the client link, once the node has its identity. */
    public NodeContext clients(Function<NodeIdentity, ClientLink> value) {
        clients = value;
        return this;
    }

    /**
     * Makes the peer link, once the node has its identity and has locked its directory. The node adds the peers. A node
     * without a peer link is a single member.
     */
    public NodeContext peers(Function<PeerIdentity, PeerLink> value) {
        peers = value;
        return this;
    }

    /** Asked when the node is to join an existing cluster and has not yet got its state. */
    public NodeContext joining(Supplier<Joining> value) {
        joining = value;
        return this;
    }

    /** How the node asks its peers' addresses for their timelines; null for a node that asks none. */
    public NodeContext timelineQuery(TimelineQuery value) {
        timelineQuery = value;
        return this;
    }

    /** Whether {@code stele recover} has requested that this start begins a new cluster. */
    public NodeContext recovers(boolean value) {
        recovers = value;
        return this;
    }

    /** The other members that such a new cluster keeps. */
    public NodeContext keptMembers(List<KeptMember> value) {
        keptMembers = value;
        return this;
    }

    /** Finds the highest revision that a new cluster must pass, given the other members. It may block. */
    public NodeContext knownRevision(ToLongFunction<List<MemberRecord>> value) {
        knownRevision = value;
        return this;
    }

    public NodeContext clock(NanoClock value) {
        clock = value;
        return this;
    }

    /** The CPU time of the calling thread. Without it, every long duty cycle counts as a pause. */
    public NodeContext cpuClock(NanoClock value) {
        cpuClock = value;
        return this;
    }

    /** The kernel's counters for the calling thread, which explain its stalls. */
    public NodeContext threadUsage(Supplier<ThreadUsage> value) {
        threadUsage = value;
        return this;
    }

    /** See {@link CycleQuota}. The simulator's clock stands still within a cycle, so only 0 ends a cycle there. */
    public NodeContext cycleQuotaNs(long value) {
        cycleQuotaNs = value;
        return this;
    }

    /** The random seed; must differ at each start of a node. */
    public NodeContext seed(long value) {
        seed = value;
        return this;
    }

    /** Changes the log's geometry, which the configuration otherwise gives; the simulator makes it tiny. */
    public NodeContext log(UnaryOperator<WalContext> change) {
        log = change;
        return this;
    }

    /** Changes the page store's geometry. */
    public NodeContext pages(UnaryOperator<PageStoreContext> change) {
        pages = change;
        return this;
    }

    /** Changes the state machine's limits, some of which must be the same on all members. */
    public NodeContext machine(UnaryOperator<MachineLimits> change) {
        machine = change;
        return this;
    }

    /** The highest feature level that the node understands; the simulator lowers it to run an older release. */
    public NodeContext featureLevel(int value) {
        featureLevel = value;
        return this;
    }

    /** Log bytes between checkpoints; 0 for what the configuration says. */
    public NodeContext checkpointBytes(long value) {
        checkpointBytes = value;
        return this;
    }

    /** Log bytes that are kept although a checkpoint covers them, for followers that are behind; by default none. */
    public NodeContext walRetainedBytes(long value) {
        walRetainedBytes = value;
        return this;
    }

    /** The interval of lease checkpoints. Leases with a shorter TTL get none. */
    public NodeContext leaseCheckpointMs(long value) {
        leaseCheckpointMs = value;
        return this;
    }

    public NodeContext leaderPriority(int value) {
        leaderPriority = value;
        return this;
    }

    public NodeContext hasClusterKeys(boolean value) {
        hasClusterKeys = value;
        return this;
    }

    public NodeContext inviting(BooleanSupplier value) {
        inviting = value;
        return this;
    }

    /** The time over which the write rate is measured, which decides whether the page file may shrink. */
    public NodeContext growthWindowNs(long value) {
        growthWindowNs = value;
        return this;
    }

    /** The limits for watches. */
    public NodeContext watchLimits(WatchLimits value) {
        watchLimits = value;
        return this;
    }

    /** The observer of every transition of the Raft core. */
    public NodeContext trace(RaftTrace value) {
        trace = value;
        return this;
    }

    /** The listener that is told when the disk becomes full or has space again. */
    public NodeContext spaceListener(SpaceListener value) {
        spaceListener = value;
        return this;
    }

    /** The size of the ballast file; 0 for none, negative to derive it from the configuration. */
    public NodeContext ballastBytes(long value) {
        ballastBytes = value;
        return this;
    }

    /** Free bytes on the disk below which writes are refused; negative for what follows from the configuration. */
    public NodeContext reserveBytes(long value) {
        reserveBytes = value;
        return this;
    }

    /** Continuous backup; null for none. */
    public NodeContext backup(BackupContext value) {
        backup = value;
        return this;
    }

    /** Distributed tracing; null for none. */
    public NodeContext requestTraces(RequestTraces value) {
        requestTraces = value;
        return this;
    }

    NodeConfig toConfig(NodeIdentity identity) {
        return new NodeConfig(
                config,
                identity,
                seed == 0 ? 1 : seed,
                checkpointBytes == 0 ? config.checkpointBytes() : checkpointBytes,
                walRetainedBytes,
                leaseCheckpointMs,
                leaderPriority,
                hasClusterKeys,
                inviting,
                watchLimits);
    }
}
