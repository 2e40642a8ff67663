package io.stele.server;

import io.stele.backup.BackupStore;
import io.stele.backup.agent.BackupLimits;
import io.stele.backup.agent.Bookmark;
import io.stele.backup.destination.BackupStores;
import io.stele.index.AbsentKeyIndex;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.index.KeyIndex;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.NodeStatus;
import io.stele.node.NodeThreads;
import io.stele.node.diagnostics.RequestTraces;
import io.stele.node.log.NodeIdentity;
import io.stele.node.platform.ParkingIdleStrategy;
import io.stele.node.platform.PeerBuffers;
import io.stele.node.platform.ThreadUsage;
import io.stele.node.snapshot.BackupContext;
import io.stele.node.watch.WatchLimits;
import io.stele.server.config.LaunchSettings;
import io.stele.server.directory.DataDirectory;
import io.stele.server.directory.EtcdRestore;
import io.stele.server.directory.WalDirectory;
import io.stele.server.inquiry.ClusterInquiry;
import io.stele.server.inquiry.KnownRevision;
import io.stele.server.inquiry.TimelineInquiry;
import io.stele.server.network.ClientListeners;
import io.stele.server.network.NodeSleep;
import io.stele.server.network.PeerNetwork;
import io.stele.server.node.agent.FailStop;
import io.stele.server.tls.ServerTls;
import io.stele.server.tracing.SpanQueue;
import io.stele.server.warmup.ScratchMember;
import io.stele.server.warmup.WarmUp;
import io.stele.settings.BackupConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.settings.ThreadingMode;
import io.stele.settings.TracingConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node, with real disks, sockets and threads. */
public final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    /** WAL retained for lagging followers. One that is further behind needs a snapshot. */
    private static final long WAL_RETAINED_BYTES = 256L * 1024 * 1024;

    /** A separate WAL volume is low below this many space reserves; the space guard needs at most three. */
    private static final int WAL_LOW_RESERVES = 3;

    /** How long events are batched, per connection that receives some. A send takes about a tenth of this. */
    private static final long WATCH_REST_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final long WATCH_REST_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long a stopping server keeps serving clients that stay, as they may have no other endpoint. */
    private static final long LEAVE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long LEAVE_CLUSTER_NS = TimeUnit.SECONDS.toNanos(1);

    private static final String FAILED = "the member failed during start-up; see the log for the cause";
    private static final String REMOVED = "this member has been removed from its cluster: to join again, move its data"
            + " directory aside, add it with 'stelectl member add', and start it with --initial-cluster-state existing";
    private static final String CLONE = "duplicate member ID: another process is already running as this member,"
            + " probably from a copy of the data directory; to add this host as a new member, move its data directory"
            + " aside, run 'stelectl member add', and start it with --initial-cluster-state existing";
    private static final long READY_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PUBLISH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long WARM_UP_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ServerConfig config;
    private final Node node;
    private final NodeThreads threads;
    private final ClientListeners listeners;
    private final NettyClientLink link;
    private final PeerNetwork peers;
    private final ServerTls tls;
    private final WarmUp warmUp;
    private final AutoCloseable spans;
    private final ThreadUsage.Source threadUsage;
    private boolean isClosed;

    private Server(Launch launch, Node node, NodeThreads threads) {
        warmUp = launch.warmUp;
        config = launch.config;
        this.node = node;
        this.threads = threads;
        listeners = launch.listeners;
        link = launch.link;
        peers = launch.peers;
        tls = launch.tls;
        spans = launch.spans;
        threadUsage = launch.threadUsage;
    }

    /** Starts a node and returns when it serves. When it cannot, throws with one clear line and leaves nothing open. */
    public static Server launch(ServerConfig config, FailStop failStop) {
        return launch(config, failStop, new LaunchSettings());
    }

    /**
     * For the {@code stele} command. With a warm-up, the client ports may still be closed when this returns: call
     * {@link #awaitWarmUp} on the same thread.
     */
    public static Server launch(ServerConfig config, FailStop failStop, LaunchSettings settings) {
        return new Launch(config, failStop, settings, false).run();
    }

    /** Starts the members of a scratch cluster. Not for applications. */
    public static ScratchMember.Launcher scratchLauncher() {
        return Server::launchScratch;
    }

    private static ScratchMember launchScratch(ServerConfig config, FailStop failStop) {
        Server server = new Launch(config, failStop, new LaunchSettings(), true).open();
        return new ScratchMember(
                server.node, server.link, server.listeners.clientUrls().get(0).port(), server::abandon);
    }

    /**
     * Waits until the warm-up is over and opens the client ports; false if the member has to stop first.
     *
     * @throws java.io.UncheckedIOException if another process has taken a client port
     */
    public boolean awaitWarmUp(BooleanSupplier isStopRequested) {
        while (!warmUp.poll()) {
            if (isStopRequested.getAsBoolean() || isRemoved() || isClone()) {
                return false;
            }
            LockSupport.parkNanos(WARM_UP_POLL_NS);
        }
        return true;
    }

    /** Whether the file system that holds the peer buffers by default has no space left. */
    public static boolean isSharedMemoryFull() {
        return PeerBuffers.isSharedMemoryFull();
    }

    /** The client URLs, with the ports actually bound. */
    public List<String> clientUrls() {
        return listeners.clientUrls().stream().map(ListenUrl::toString).toList();
    }

    /** The HTTP-only URLs, if any. */
    public List<ListenUrl> httpUrls() {
        return listeners.httpUrls();
    }

    /** The metrics-only URLs, if any. */
    public List<ListenUrl> metricsUrls() {
        return listeners.metricsUrls();
    }

    /** The member's status as of a recent duty cycle. Any thread may call this. */
    public NodeStatus status() {
        return node.status();
    }

    /** For the {@code stele} command. Most of the node may be used only by its own thread. */
    public Node node() {
        return node;
    }

    /** Whether this member was removed from its cluster and should stop. */
    public boolean isRemoved() {
        return node.status().removed();
    }

    /** Whether another process runs with this member's ID, so that this one must stop. */
    public boolean isClone() {
        return node.status().duplicate();
    }

    /** Transfers leadership if this member leads; gives up when the transfer times out. */
    private void transferLeadership() {
        node.transferLeadership();
        long beganNs = System.nanoTime();
        while (node.status().leads() && System.nanoTime() - beganNs < node.transferTimeoutNs()) {
            LockSupport.parkNanos(READY_POLL_NS);
        }
    }

    /** Tells clients to move to other members and completes their pending requests, until a deadline. */
    private void drainClients() {
        link.announceEnd("server stopped");
        long deadlineNs = System.nanoTime() + (config.cluster().isListening() ? LEAVE_CLUSTER_NS : LEAVE_NS);
        while (link.openCount() > 0 && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(READY_POLL_NS);
        }
    }

    /** Transfers leadership, stops serving, writes a checkpoint and closes everything. A second call does nothing. */
    @Override
    public synchronized void close() {
        if (isClosed) { // the files are unmapped, so another checkpoint would crash the JVM
            return;
        }
        isClosed = true;
        transferLeadership();
        warmUp.close();
        listeners.close();
        drainClients();
        threads.finishBackup();
        threads.close();
        node.closeCleanly();
        node.close();
        CloseHelper.closeAll(peers, tls, spans, threadUsage);
        LOG.info("closed data directory {}", config.dataDirectory());
    }

    /** Closes everything without a leadership transfer or a checkpoint. */
    void abandon() {
        CloseHelper.closeAll(warmUp, listeners, threads, node, peers, tls, spans, threadUsage);
    }

    private static final class Launch {
        private final ServerConfig config;
        private final FailStop failStop;
        private final long warmUpTimeoutNs;
        private final LaunchSettings settings;
        private final boolean isScratch;
        private final ThreadUsage.Source threadUsage = new ThreadUsage.Source();
        private WarmUp warmUp;
        private ServerTls tls;
        private AutoCloseable spans;
        private PeerNetwork peers;
        private ClientListeners listeners;
        private NettyClientLink link;
        private ParkingIdleStrategy idle;
        private volatile Node opened;
        private volatile boolean failed;

        Launch(ServerConfig config, FailStop failStop, LaunchSettings settings, boolean isScratch) {
            this.settings = settings;
            this.config = config;
            this.failStop = failStop;
            this.warmUpTimeoutNs = config.cluster().isListening() ? settings.warmUpTimeoutNs() : 0;
            this.isScratch = isScratch;
        }

        private Node openNode() {
            EtcdRestore.refuse(config);
            FileStore files = WalDirectory.attach(
                    DataDirectory.open(config.dataDirectory()),
                    config.dataDirectory(),
                    config.walDirectory(),
                    WAL_LOW_RESERVES * (config.walSegmentBytes() + 4L * config.maxRequestBytes()));
            try {
                tls = ServerTls.open(config);
            } catch (RuntimeException e) {
                CloseHelper.quietClose(files);
                throw e;
            }
            peers = new PeerNetwork(config, tls.peer());
            listeners = new ClientListeners(config, tls);
            try {
                return Node.open(nodeContext(files));
            } catch (RuntimeException e) {
                CloseHelper.quietCloseAll(listeners, peers, tls, spans);
                throw e;
            }
        }

        private NodeContext nodeContext(FileStore files) {
            return new NodeContext()
                    .config(config)
                    .files(files)
                    .watchesFiles(!isScratch)
                    .recreatesDirectory(settings.recreatesDirectory())
                    .index(this::keyIndex)
                    .clients(this::listen)
                    .peers(identity -> peers.openLink(identity, !isScratch))
                    .ballastBytes(isScratch ? 0 : -1)
                    .joining(new ClusterInquiry(config.cluster(), config.name(), peers.dialer())::ask)
                    .timelineQuery(isScratch ? null : new TimelineInquiry(peers.dialer()))
                    .recovers(settings.recovers() && !isScratch)
                    .keptMembers(settings.keptMembers())
                    .knownRevision(others -> KnownRevision.find(config, peers.dialer(), others))
                    .leaderPriority(config.leaderPriority())
                    .hasClusterKeys(settings.hasClusterKeys())
                    .inviting(settings.inviting())
                    .walRetainedBytes(config.cluster().isListening() ? WAL_RETAINED_BYTES : 0)
                    .watchLimits(new WatchLimits()
                            .restNs(WATCH_REST_NS, WATCH_REST_NS_MAX)
                            .progressIntervalNs(TimeUnit.MILLISECONDS.toNanos(config.watchProgressNotifyMs())))
                    .spaceListener(Launch::onSpaceChanged)
                    .backup(backupContext())
                    .requestTraces(startTracing(files))
                    .clock(SystemNanoClock.INSTANCE)
                    .cpuClock(cpuClock())
                    .threadUsage(threadUsage)
                    .seed(new SecureRandom().nextLong());
        }

        private RequestTraces startTracing(FileStore files) {
            TracingConfig tracing = config.tracing();
            if (tracing == null) {
                return null;
            }
            try {
                SpanQueue queue = SpanQueue.start(tracing, config.name());
                spans = queue;
                return new RequestTraces(queue, tracing.samplingRate(), new SecureRandom().nextLong());
            } catch (RuntimeException e) {
                CloseHelper.quietClose(files); // no node owns them yet
                throw e;
            }
        }

        private BackupContext backupContext() {
            BackupConfig backup = config.backup();
            return backup.isEnabled()
                    ? new BackupContext(
                            backup,
                            backupStore(backup),
                            Bookmark.in(config.dataDirectory()),
                            SystemEpochClock.INSTANCE,
                            BackupLimits.DEFAULT)
                    : null;
        }

        private BackupStore backupStore(BackupConfig backup) {
            try {
                return new BackupStores(backup.directory(), backup.storage()).forMember(config.dataDirectory());
            } catch (IOException e) {
                throw new ConfigException("--backup-key-file: " + e.getMessage());
            }
        }

        /** Only a leader with followers needs it, and loading the management classes would delay a single member. */
        private NanoClock cpuClock() {
            if (!config.cluster().isListening()) {
                return () -> 0;
            }
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            return threads.isCurrentThreadCpuTimeSupported() ? threads::getCurrentThreadCpuTime : () -> 0;
        }

        Server open() {
            boolean dedicated = config.threadingMode() == ThreadingMode.DEDICATED;
            Node node = openNode();
            opened = node;
            settings.onOpened().accept(node);
            if (warmUpTimeoutNs > 0 && !node.others().isEmpty()) {
                link.listenPorts().closeClientPorts(); // the cluster may have grown since its flags were written
            }
            warmUp = new WarmUp(
                    config, node, warmUpTimeoutNs, link.listenPorts()::reopenClientPorts, Server::launchScratch);
            return new Server(
                    this,
                    node,
                    new NodeThreads(node, idle, dedicated, (agent, cause) -> onFailure(node, agent, cause)));
        }

        private void awaitReady(Server server) {
            NodeStatus status;
            do {
                warmUp.poll();
                // Catching up may take minutes, and each wake-up interrupts it.
                LockSupport.parkNanos(listeners.listensEarly() ? READY_POLL_NS : WARM_UP_POLL_NS);
                status = server.node.status();
                if (status.led()) {
                    settings.onCatchingUp().run();
                }
                if (server.node.areFilesLost()) {
                    failed = true;
                }
            } while (!status.ready() && !server.isRemoved() && !status.duplicate() && !failed);
            if (!status.ready() || status.duplicate()) {
                throw failed
                        ? new IllegalStateException(FAILED)
                        : new MemberRejectedException(status.duplicate() ? CLONE : REMOVED);
            }
            listeners.awaitReady();
            awaitPublished(server.node);
        }

        /** As in etcd, a ready member is listed as started. One that cannot write serves reads all the same. */
        private void awaitPublished(Node node) {
            long deadlineNs = System.nanoTime() + PUBLISH_TIMEOUT_NS;
            while (!node.isPublished() && !failed && System.nanoTime() - deadlineNs < 0) {
                LockSupport.parkNanos(READY_POLL_NS);
            }
        }

        Server run() {
            long startNs = System.nanoTime();
            Server server = open();
            Node node = server.node;
            try {
                awaitReady(server);
            } catch (RuntimeException | Error e) {
                CloseHelper.close(e::addSuppressed, server::abandon);
                if (node.isKept() && e instanceof MemberRejectedException && e.getSuppressed().length == 0) {
                    return new Launch(config, failStop, settings, false).run();
                }
                throw e;
            }
            LOG.info(
                    "member {} ({}) of cluster {} is ready: revision {}, applied index {}, started in {} ms",
                    config.name(),
                    Long.toHexString(node.identity().memberId()),
                    Long.toHexString(node.identity().clusterId()),
                    node.status().revision(),
                    node.status().appliedIndex(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
            return server;
        }

        private void onFailure(Node node, String agent, Throwable cause) {
            failed = true;
            boolean isWalDamage = cause instanceof StorageException storage
                    && storage.kind() == StorageException.Kind.CORRUPT
                    && node.log().isDamaged();
            failStop.stop(agent, isWalDamage ? new WalDamageException(cause) : cause);
        }

        private static void onSpaceChanged(boolean outOfSpace, long freeBytes) {
            if (outOfSpace) {
                LOG.warn(
                        "the disk is nearly full ({} bytes free): this member avoids leadership, and writes that add"
                                + " data need a quorum with space; free disk space or inodes,"
                                + " or delete keys and compact",
                        freeBytes);
            } else {
                LOG.info("the disk has space again ({} bytes free): this member can lead", freeBytes);
            }
        }

        private KeyIndex keyIndex() {
            long bytes = config.keyIndexBytes();
            return bytes == 0
                    ? new AbsentKeyIndex()
                    : new ChronicleKeyIndex(new IndexContext().bytesMax(bytes).notices(LOG::warn));
        }

        private NettyClientLink listen(NodeIdentity identity) {
            ClientLinkContext context = listeners.context(identity.clusterId(), identity.memberId());
            peers.addListeners(listeners);
            long yieldNs = config.threadingMode() == ThreadingMode.DEDICATED ? Long.MAX_VALUE : NodeThreads.YIELD_NS;
            NodeSleep sleep = new NodeSleep(context, config.ioThreads(), yieldNs, peers.sockets());
            idle = sleep.idle();
            link = sleep.link();
            if ((warmUpTimeoutNs > 0 && !listeners.listensEarly()) || isScratch) {
                link.listenPorts().closeClientPorts(); // opening them first has shown that they are free
            }
            listeners.start(
                    link,
                    identity.clusterId(),
                    identity.memberId(),
                    () -> opened != null && opened.status().lacksState(),
                    () -> opened != null && opened.status().followsEtcd());
            return link;
        }
    }
}
