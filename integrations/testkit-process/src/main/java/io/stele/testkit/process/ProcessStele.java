package io.stele.testkit.process;

import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.protocol.ClusterLayout;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A Stele node or cluster of child processes, on free loopback ports. The members serve Stele's and etcd's clients, and
 * bring their own libraries and JVM flags. They stop, and their data is deleted, on {@link #close} or when this JVM
 * ends, even if it is killed.
 */
public final class ProcessStele implements AutoCloseable {
    private static final long WAIT_SECONDS_MAX = 120;
    private static final long POLL_MS = 50;
    private static final int HTTP_TIMEOUT_MS = 5000;
    private static final int LOG_TAIL_LENGTH = 4000;

    private final Installation installation;
    private final List<String> flags;
    private final ClusterLayout layout;

    private final int[] metricsPorts;

    /** Null for a stopped member. */
    private final Process[] processes;

    private final boolean[] isPaused;
    private boolean isClosed;

    private ProcessStele(int members, List<String> flags) throws IOException {
        this.flags = flags;
        int[] ports = FreePorts.find(3 * members);
        metricsPorts = Arrays.copyOfRange(ports, 2 * members, ports.length);
        processes = new Process[members];
        isPaused = new boolean[members];
        installation = new Installation();
        layout = ClusterLayout.loopback(installation.directory(), Arrays.copyOf(ports, 2 * members), flags);
    }

    /** Starts one node. */
    public static ProcessStele start() {
        return start(1);
    }

    /**
     * Starts a cluster and returns when it serves requests.
     *
     * @param flags extra flags of {@code stele} for every member; with {@code --cert-file}, clients must use TLS
     */
    public static ProcessStele start(int members, String... flags) {
        if (members < 1) {
            throw new IllegalArgumentException("members must be at least 1, not " + members);
        }
        try {
            ProcessStele stele = new ProcessStele(members, List.of(flags));
            try {
                stele.installation.unpackServer();
                stele.restartStopped();
                return stele;
            } catch (IOException | RuntimeException e) {
                stele.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the client URLs of all members, separated by commas, as {@code stele.endpoints} takes them. */
    public String endpoints() {
        return String.join(",", layout.clientUrls());
    }

    /** Returns the client URL of one member, numbered from 0. */
    public String endpoint(int member) {
        return layout.clientUrls().get(member);
    }

    /** Connects a new client with default settings. The caller closes it. */
    public SteleClient connect() {
        return SteleClient.connect(endpoints());
    }

    /** Waits for a leader and returns its number. */
    public synchronized int leader() {
        int[] leader = {-1};
        await("a leader", () -> {
            leader[0] = IntStream.range(0, processes.length)
                    .filter(this::leads)
                    .findFirst()
                    .orElse(-1);
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /** Stops the leader gracefully and returns its number. */
    public synchronized int stopLeader() {
        int leader = leader();
        stop(leader);
        return leader;
    }

    /** Stops a member with SIGTERM and keeps its data. */
    public synchronized void stop(int member) {
        end(member, false);
    }

    /** Kills a member with SIGKILL and keeps its data. */
    public synchronized void kill(int member) {
        end(member, true);
    }

    /** Freezes a member with SIGSTOP, as a long pause would. Its connections stay open, and it answers nothing. */
    public synchronized void pause(int member) {
        signal(member, "STOP");
        isPaused[member] = true;
    }

    /** Lets a paused member go on. Does nothing to any other. */
    public synchronized void resume(int member) {
        if (isPaused[member]) {
            isPaused[member] = false;
            signal(member, "CONT");
        }
    }

    /**
     * Ends a lease as if it had expired: that of the oldest leased key with this prefix. For {@code "NAME/"}, that is
     * the holder of the lock or the leader of the latch with this name.
     *
     * @throws IllegalStateException if no such key has a lease
     */
    public void endLease(String prefix) {
        try (SteleClient client = connect()) {
            KeyValue oldest = client.blocking().get(prefix, GetOptions.DEFAULT.withPrefix()).pairs().stream()
                    .filter(pair -> pair.lease() != 0)
                    .min(Comparator.comparingLong(KeyValue::createRevision))
                    .orElseThrow(() -> new IllegalStateException("no key with the prefix " + prefix + " has a lease"));
            client.blocking().revoke(oldest.lease());
        }
    }

    /**
     * Starts all stopped members, with their data and ports, resumes the paused ones, and waits until every member
     * serves requests.
     */
    public synchronized void restartStopped() {
        requireOpen();
        try {
            for (int member = 0; member < processes.length; member++) {
                resume(member);
                if (processes[member] == null) {
                    processes[member] = installation.startServer("m" + member, flagsOf(member));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await(
                "all members to be ready",
                () -> IntStream.range(0, processes.length)
                        .allMatch(member -> !fetch(member, "/readyz").isEmpty()));
    }

    /** Returns everything that a member has logged. */
    public String log(int member) {
        try {
            return installation.log("m" + member);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops all members and deletes their data. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        try {
            IntStream.range(0, processes.length).forEach(this::resume); // a paused member would not stop gracefully
        } finally {
            isClosed = true;
            deleteInstallation();
        }
    }

    private void deleteInstallation() {
        try {
            installation.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the janitor finishes by itself
        }
    }

    private void end(int member, boolean isForced) {
        if (!isForced) {
            resume(member);
        }
        Process process = processes[member];
        processes[member] = null;
        isPaused[member] = false;
        if (process == null) {
            return;
        }
        if (isForced) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        await("member " + member + " to stop", () -> !process.isAlive());
    }

    /** Through the shell, because a small image has no program {@code kill}. */
    private void signal(int member, String name) {
        requireOpen();
        if (processes[member] == null) {
            throw new IllegalStateException("member " + member + " is stopped");
        }
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + processes[member].pid()).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("cannot send SIG" + name + " to member " + member);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> flagsOf(int member) {
        List<String> own = new ArrayList<>(
                List.of("--listen-metrics-urls=" + metricsUrl(member), "--wal-segment-bytes=" + 4 * 1024 * 1024));
        if (processes.length > 1) {
            own.add("--warm-up-timeout=0");
        }
        return layout.arguments(member, own, flags);
    }

    private String metricsUrl(int member) {
        return "http://127.0.0.1:" + metricsPorts[member];
    }

    private boolean leads(int member) {
        return processes[member] != null
                && !isPaused[member]
                && fetch(member, "/metrics").contains("\netcd_server_is_leader 1");
    }

    /** Returns an empty text if the member does not answer with success. */
    private String fetch(int member, String path) {
        try {
            URLConnection connection =
                    URI.create(metricsUrl(member) + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(HTTP_TIMEOUT_MS);
            connection.setReadTimeout(HTTP_TIMEOUT_MS);
            try (InputStream in = connection.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            return "";
        }
    }

    private void await(String subject, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        while (!condition.getAsBoolean()) {
            requireOpen();
            for (int member = 0; member < processes.length; member++) {
                if (processes[member] != null && !processes[member].isAlive()) {
                    throw new IllegalStateException("member " + member + " exited with code "
                            + processes[member].exitValue() + ":\n" + logTail(member));
                }
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException(
                        "timed out waiting for " + subject + "; member 0 logged:\n" + logTail(0));
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + subject, e);
            }
        }
    }

    private String logTail(int member) {
        String log = log(member);
        return log.substring(Math.max(0, log.length() - LOG_TAIL_LENGTH));
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the cluster is closed");
        }
    }
}
