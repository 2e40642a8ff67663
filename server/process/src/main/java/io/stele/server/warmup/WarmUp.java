package io.stele.server.warmup;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.node.Node;
import io.stele.node.leadership.WarmUpPolicy.ClusterUse;
import io.stele.node.platform.MemoryReturn;
import io.stele.node.platform.ThreadScheduling;
import io.stele.protocol.DirectoryTree;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@link SampleLoad} to a {@link ScratchCluster}, on a thread of its own, before a cluster member opens its
 * client ports. A failure ends the warm-up and nothing else.
 *
 * <p>Only a member that rejoins a cluster in use warms up. In a new cluster no other member can serve the users, so
 * they would wait for the warm-up instead of for their first requests.
 */
public final class WarmUp implements AutoCloseable {
    /** Inside the data directory. */
    public static final String DIRECTORY = ".warm-up";

    /** Enough for the first compiler to reach all request paths, and the optimizing one their inner loops. */
    private static final int REQUEST_COUNT = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final InheritableThreadLocal<Boolean> IS_SCRATCH = new InheritableThreadLocal<>();

    /** Several times the needs of the scratch members, so that they never starve the real one. */
    private static final long FREE_DISK_BYTES_MIN = 1L << 30;

    private static final long HEAP_BYTES_MIN = 180L << 20;

    /** The last twentieth of the time is for stopping the scratch members. */
    private static final int CLEAN_UP_SHARE = 20;

    private final ServerConfig config;
    private final Node node;
    private final ScratchMember.Launcher launcher;
    private final Runnable openPorts;
    private final long beganNs = System.nanoTime();
    private final long timeoutNs;
    private Thread thread;
    private boolean isOver;
    private volatile boolean isStopped;
    private volatile Throwable failure;

    /** Call it before the node's threads start, with the client ports closed. {@code timeoutNs} may be 0. */
    public WarmUp(ServerConfig config, Node node, long timeoutNs, Runnable openPorts, ScratchMember.Launcher launcher) {
        this.launcher = launcher;
        this.config = config;
        this.node = node;
        this.timeoutNs = timeoutNs;
        this.openPorts = openPorts;
        deleteLeftovers();
        isStopped = timeoutNs == 0
                || node.others().isEmpty()
                || isNew(node.state().machine().members())
                || !isAffordable();
        node.warmUp().warmingUp(!isStopped);
    }

    /** Whether no member has ever served, as after a bootstrap or a restore. A joining member knows no members yet. */
    private static boolean isNew(MemberTable table) {
        return !table.membership().isEmpty()
                && table.members().stream().map(MemberRecord::clientUrls).allMatch(urls -> urls.isEmpty());
    }

    /**
     * Whether the calling thread belongs to the scratch cluster, whose log lines would be mistaken for the member's.
     */
    public static boolean isScratchThread() {
        return IS_SCRATCH.get() != null;
    }

    private Path directory() {
        return config.dataDirectory().resolve(DIRECTORY);
    }

    private void deleteLeftovers() {
        try {
            DirectoryTree.delete(directory());
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which an interrupted warm-up left: {}", directory(), e.toString());
        }
    }

    private boolean isAffordable() {
        if (config.dataDirectory().toFile().getUsableSpace() >= FREE_DISK_BYTES_MIN
                && Runtime.getRuntime().maxMemory() >= HEAP_BYTES_MIN) {
            return true;
        }
        LOG.info(
                "skipping the warm-up: it needs {} MiB of free disk space and a heap limit of {} MiB",
                FREE_DISK_BYTES_MIN >> 20,
                HEAP_BYTES_MIN >> 20);
        return false;
    }

    /** Starts and ends the warm-up when it is time; true once the client ports are open. For the launching thread. */
    public boolean poll() {
        if (isOver) {
            return true;
        }
        if (node.warmUp().need() != null) {
            cutShort(node.warmUp().need());
        } else if (elapsedNs() >= timeoutNs) {
            cutShort("--warm-up-timeout has passed");
        } else if (node.warmUp().clusterUse() == ClusterUse.UNUSED) {
            isStopped = true;
        }
        if (isStopped) {
            isOver = true;
            node.warmUp().warmingUp(false);
            openPorts.run();
        } else if (thread == null && node.warmUp().clusterUse() == ClusterUse.IN_USE) {
            start();
        }
        return isOver;
    }

    private void start() {
        LOG.info(
                "warming up for at most {} ms before opening the client ports; replicating and voting meanwhile",
                TimeUnit.NANOSECONDS.toMillis(timeoutNs));
        thread = new Thread(this::run, "stele-warm-up");
        thread.start();
    }

    private void run() {
        ThreadScheduling.lowerPriority(); // other members may be serving clients on the same CPUs
        String outcome = sendLoad();
        if (!isStopped) { // otherwise the cluster may need this member, and the pause waits for a quiet time
            MemoryReturn.now();
        }
        if (failure != null) {
            LOG.warn("the warm-up failed, so the first requests will be slower: {}", failure.toString());
        } else if (!isStopped) {
            LOG.info("warmed up in {} ms: {}", TimeUnit.NANOSECONDS.toMillis(elapsedNs()), outcome);
        }
        isStopped = true;
    }

    /** This is a separate method, so that the scratch members can be garbage collected once it has returned. */
    private String sendLoad() {
        IS_SCRATCH.set(true);
        SampleLoad load = new SampleLoad();
        try (ScratchCluster cluster = new ScratchCluster(config, directory());
                load) {
            if (cluster.start(launcher, load, (agent, cause) -> failure = cause, this::shouldStop)) {
                load.run(REQUEST_COUNT, this::shouldStop);
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = failure == null ? e : failure;
        }
        IS_SCRATCH.remove();
        return load.succeededCount() + " of " + load.sentCount() + " sample requests succeeded";
    }

    private long elapsedNs() {
        return System.nanoTime() - beganNs;
    }

    private boolean shouldStop() {
        return isStopped || failure != null || elapsedNs() >= timeoutNs - timeoutNs / CLEAN_UP_SHARE;
    }

    /** Returns at once; the scratch members stop in the background. */
    private void cutShort(String reason) {
        if (!isStopped) {
            isStopped = true;
            LOG.info("ending the warm-up after {} ms: {}", TimeUnit.NANOSECONDS.toMillis(elapsedNs()), reason);
        }
    }

    /** Waits until the scratch members have stopped and their data is deleted. */
    @Override
    public void close() {
        cutShort("the member is stopping");
        try {
            if (thread != null) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
