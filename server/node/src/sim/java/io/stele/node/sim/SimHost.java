package io.stele.node.sim;

import io.stele.index.sim.HeapKeyIndex;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.log.NodeIdentity;
import io.stele.node.peer.Joining;
import io.stele.node.platform.Wakeable;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQueryDescriptor;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.protocol.TimelineMark;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.PeerIdentity;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.peer.sim.SimPeerNetwork;
import io.stele.transport.server.sim.SimClient;
import io.stele.transport.server.sim.SimClientLink;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * One host of a {@link Testbed}: its disk, and the process of its member. A failure of the process propagates from the
 * method that ran it, and the driver then calls {@link #kill} or {@link #cutPower}.
 */
public final class SimHost {
    private static final String TOKEN = "sim";

    private final SimDisk disk = new SimDisk();

    /** Null for a member that bootstraps. */
    private final Joining joining;

    /** Null without a peer port. */
    private final SimPeerNetwork network;

    private int clientInFlightMax = 1024;
    private long clientQueueBytes = 16 * 1024 * 1024;
    private long cycleReadsMax = Long.MAX_VALUE;
    private InitialMember self;
    private List<InitialMember> initialCluster;
    private long memberId;
    private Node node;
    private SimClientLink clients;

    SimHost(InitialMember self, List<InitialMember> initialCluster, Joining joining, SimPeerNetwork network) {
        this.self = self;
        this.initialCluster = initialCluster;
        this.joining = joining;
        this.network = network;
        memberId = joining == null
                ? NodeIdentity.memberId(TOKEN, self)
                : joining.identity().memberId();
    }

    public String name() {
        return self.name();
    }

    /** The ID of its last process, or else the one that its flags give. */
    public long memberId() {
        return memberId;
    }

    /** Its cluster flags, with or without {@code --force-new-cluster}. */
    public ClusterConfig flags(boolean forcesNew) {
        return ClusterConfig.of(TOKEN, self.peerUrls(), initialCluster, joining != null, forcesNew);
    }

    /** Changes its peer URL in its flags, from the next start. */
    public void advertise(String peerUrl) {
        self = new InitialMember(name(), List.of(ListenUrl.parse("peer URL", peerUrl)));
        initialCluster = initialCluster.stream()
                .map(member -> member.name().equals(name()) ? self : member)
                .toList();
    }

    // The process

    /** Null while no process runs. */
    public Node node() {
        return node;
    }

    /** Limits each client connection, from the next start. */
    public void limitClients(int inFlightMax, long queueBytes) {
        clientInFlightMax = inFlightMax;
        clientQueueBytes = queueBytes;
    }

    /** From now on, a duty cycle of the node fails if it raises {@link PageStore#readCount} by more than this. */
    public void limitCycleReads(long count) {
        cycleReadsMax = count;
    }

    /** Starts a process. The context has its settings, clock and seed; the host adds the disk and the links. */
    public Node start(NodeContext context, Wiring wiring) {
        clients = new SimClientLink(clientInFlightMax, clientQueueBytes);
        node = Node.open(withStorage(context, wiring)
                .peers(identity -> wiring.peers(bind(identity)))
                .clients(identity -> wiring.clients(clients)));
        node.writerAgent().wakers(Wakeable.NEVER_ASLEEP, Wakeable.NEVER_ASLEEP);
        wiring.beforeAgents(node);
        node.nodeAgent().onStart();
        return node;
    }

    /** Runs a process that recovers from the disk, cannot bind its peer port and exits. No peer learns of it. */
    public void failStart(NodeContext context, Wiring wiring) {
        IllegalStateException bindFailure = new IllegalStateException("cannot bind the peer port");
        try {
            Node.open(withStorage(context, wiring).peers(identity -> {
                throw bindFailure;
            }));
            throw new AssertionError(name() + " has started without its peer port");
        } catch (IllegalStateException e) {
            if (!e.equals(bindFailure) || e.getSuppressed().length > 0) {
                throw e;
            }
        }
        kill();
    }

    private NodeContext withStorage(NodeContext context, Wiring wiring) {
        if (joining != null) {
            context.joining(() -> joining);
        }
        return context.files(wiring.files(disk.mount())).index(() -> wiring.index(new HeapKeyIndex()));
    }

    private PeerLink bind(PeerIdentity identity) {
        memberId = identity.memberId();
        return network == null ? PeerLink.NONE : network.open(identity);
    }

    /** What the peer port answers to a timeline query, which passes through its wire form. */
    public TimelineReport answerQuery(MemberTimeline sender) {
        ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        TimelineQueryDescriptor.encode(request, 0, 1, sender);
        return node.answerQuery(TimelineQueryDescriptor.decode(request, 0));
    }

    /** What {@code stele recover} records of this running member, if it keeps it. */
    public KeptMember compare(boolean replacesVoter) {
        LogEnd log = new LogEnd(node.raft().durableTerm(), node.raft().durableIndex());
        return new KeptMember(memberId, node.superblock().timelineId(), log, replacesVoter);
    }

    public SimClient connect() {
        return clients.connect();
    }

    /** Runs one duty cycle of a thread, and returns its work count. */
    public int step(SimThread thread) {
        return switch (thread) {
            case NODE -> stepNode();
            case SYNC -> node.syncAgent().doWork();
            case SPACE -> node.spaceAgent().doWork();
            case WRITER -> node.writerAgent().doWork();
            case BACKUP -> node.backupAgent() == null ? 0 : node.backupAgent().doWork();
            case CHECKPOINT -> node.checkpointAgent().doWork();
        };
    }

    private int stepNode() {
        PageStore store = node.store();
        long before = store.readCount();
        int workCount = node.nodeAgent().doWork();
        long readCount = store.readCount() - before;
        if (readCount > cycleReadsMax) {
            throw new AssertionError(name() + " served no other client during " + readCount + " reads of one cycle");
        }
        return workCount;
    }

    /** Steps each thread once. */
    public void round() {
        for (SimThread thread : SimThread.values()) {
            step(thread);
        }
    }

    /** Stops the process cleanly, with a last checkpoint. */
    public void stop() {
        node.closeCleanly();
        exit();
    }

    /** Ends the process in order, but without a last checkpoint. */
    public void exit() {
        node.nodeAgent().onClose();
        node.close();
        forgetProcess();
    }

    /** Kills the process. The page cache survives. */
    public void kill() {
        forgetProcess();
        disk.kill();
    }

    /** Cuts the power. The seed decides which unsynced sectors survive. */
    public void cutPower(long seed) {
        forgetProcess();
        disk.crash(seed);
    }

    private void forgetProcess() {
        if (network != null) {
            network.drop(memberId);
        }
        node = null;
    }

    // The disk

    public SimDisk disk() {
        return disk;
    }

    /** Reads the superblock as it would be after a power cut. */
    public <T> T readDurable(Function<Superblock, T> what) {
        SimDisk copy = new SimDisk();
        copy.replace(Superblock.NAME, disk.durableBytes(Superblock.NAME));
        try (FileStore files = copy.mount();
                Superblock superblock = Superblock.open(files)) {
            return what.apply(superblock);
        }
    }

    /** Gives a stopped host's directory the timeline ID with which older releases have left it. */
    public void saveTimelineId(TimelineId timelineId) {
        try (FileStore files = disk.mount();
                Superblock superblock = Superblock.open(files)) {
            superblock.saveTimelineId(timelineId);
        }
    }

    /** Takes an image of the disk, like a snapshot of a volume. The process may be running. */
    public SimDisk image() {
        return disk.copy().quota(Long.MAX_VALUE);
    }

    /** Returns the disk of a stopped host to an image, which stays as it is. */
    public void restore(SimDisk image) {
        disk.restore(image);
    }

    /** Deletes all files of a stopped host. */
    public void emptyDisk() {
        restore(new SimDisk());
    }

    /** Another program deletes the matching files, while the process may have them open. */
    public void deleteFiles(Predicate<String> names) {
        disk.names().stream().filter(names).forEach(disk::lose);
    }

    /** Another program puts the matching files of an image in the place of this host's, as rsync does. */
    public void replaceFiles(SimDisk image, Predicate<String> names) {
        image.names().stream().filter(names).forEach(name -> disk.replace(name, image.bytes(name)));
    }

    /** Another program takes all but so many bytes of the disk, until {@link #freeDisk}. */
    public void fillDisk(long freeBytes) {
        disk.quota(disk.usedBytes() + freeBytes);
    }

    public void freeDisk() {
        disk.quota(Long.MAX_VALUE);
    }

    /** A stopped host with these flags and that image, on a network of its own. */
    public SimHost isolatedClone(SimDisk image, NanoClock clock) {
        SimHost clone = new SimHost(self, initialCluster, joining, new SimPeerNetwork(clock, SimPeerFaults.FAIR));
        clone.restore(image);
        return clone;
    }

    /** See {@link SimClientLink#copyLentValuesOn}. Lasts until the process ends. */
    public void copyLentValuesOn(Executor executor) {
        clients.copyLentValuesOn(executor);
    }

    /** See {@link SimClientLink#timeline}. */
    public TimelineMark timeline() {
        return clients.timeline();
    }

    /** See {@link SimClientLink#runIoThread}. */
    public boolean runIoThread() {
        return clients.runIoThread();
    }
}
