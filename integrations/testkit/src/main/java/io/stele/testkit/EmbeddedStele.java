package io.stele.testkit;

import io.stele.client.ClientContext;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.protocol.ClusterLayout;
import io.stele.protocol.DirectoryTree;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.settings.ServerConfig;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import picocli.CommandLine;

/**
 * A Stele node or cluster inside this JVM, on free loopback ports. It serves the native protocol, and etcd's API too if
 * {@code stele-gateway} is on the class path. Its data is temporary: {@link #close} deletes it.
 *
 * <p>Unlike the client, the server needs Netty 4.2 and JVM flags; starting without them says which.
 */
public final class EmbeddedStele implements AutoCloseable {
    private static final long WAIT_SECONDS_MAX = 60;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final List<String> OPENED_PACKAGES =
            List.of("jdk.internal.misc", "jdk.internal.ref", "java.lang", "java.lang.reflect", "sun.nio.ch");

    private final Path directory;
    private final List<ServerConfig> configs = new ArrayList<>();

    /** Null for a stopped member. */
    private final Server[] servers;

    private volatile Throwable failure;
    private boolean isClosed;

    private EmbeddedStele(int members) {
        servers = new Server[members];
        try {
            directory = Files.createTempDirectory("stele-embedded");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts one node. */
    public static EmbeddedStele start() {
        return start(1);
    }

    /**
     * Starts a cluster and returns when it has a leader.
     *
     * @param flags extra flags of {@code stele} for every member; with {@code --cert-file}, clients must use TLS
     */
    public static EmbeddedStele start(int members, String... flags) {
        if (members < 1) {
            throw new IllegalArgumentException("members must be at least 1, not " + members);
        }
        checkJvm();
        EmbeddedStele stele = new EmbeddedStele(members);
        try {
            stele.configure(List.of(flags));
            stele.restartStopped();
            return stele;
        } catch (RuntimeException e) {
            CloseHelper.close(e::addSuppressed, stele);
            throw e;
        }
    }

    /** Returns the client URLs of all members, separated by commas. */
    public String endpoints() {
        return IntStream.range(0, servers.length).mapToObj(this::endpoint).collect(Collectors.joining(","));
    }

    /** Returns the client URL of one member, numbered from 0. */
    public String endpoint(int member) {
        return configs.get(member).listenClientUrls().get(0).toString();
    }

    /**
     * Connects a new client with default settings, except for a connect timeout of a minute, which a busy machine does
     * not reach. The caller closes it.
     */
    public SteleClient connect() {
        return SteleClient.connect(new ClientContext().endpoints(endpoints()).connectTimeout(Duration.ofMinutes(1)));
    }

    /** Waits for a leader and returns its number. */
    public synchronized int leader() {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        while (deadlineNs - System.nanoTime() > 0 && !isClosed && failure == null) {
            for (int member = 0; member < servers.length; member++) {
                if (servers[member] != null
                        && (servers.length == 1 || servers[member].status().leads())) {
                    return member;
                }
            }
            LockSupport.parkNanos(POLL_NS);
        }
        throw new IllegalStateException("the embedded cluster has no leader", failure);
    }

    /** Stops the leader and returns its number. */
    public synchronized int stopLeader() {
        int leader = leader();
        stop(leader);
        return leader;
    }

    /** Stops a member gracefully, as SIGTERM would, and keeps its data. */
    public synchronized void stop(int member) {
        Server server = servers[member];
        servers[member] = null;
        CloseHelper.close(server);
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

    /** Starts all stopped members, with their data and ports, and waits for a leader. */
    public synchronized void restartStopped() {
        if (isClosed) {
            throw new IllegalStateException("the embedded cluster is closed");
        }
        Map<Integer, CompletableFuture<Server>> launches = new TreeMap<>();
        for (int member = 0; member < servers.length; member++) {
            if (servers[member] == null) {
                launches.put(member, launch(configs.get(member)));
            }
        }
        IllegalStateException error = null;
        for (var launch : launches.entrySet()) {
            try {
                servers[launch.getKey()] = launch.getValue().join();
            } catch (CompletionException e) {
                error = error == null
                        ? new IllegalStateException(
                                "member " + launch.getKey() + " did not start: " + e.getCause(), e.getCause())
                        : error;
            }
        }
        if (error != null) {
            throw error;
        }
        leader();
    }

    /** Stops all members and deletes their data. Throws if a member had failed. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            CloseHelper.closeAll(servers);
        } finally {
            Arrays.fill(servers, null);
            deleteData();
        }
        if (failure != null) {
            throw new IllegalStateException("an embedded member failed", failure);
        }
    }

    private void deleteData() {
        try {
            DirectoryTree.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /** On its own thread, because a member may wait for the others. */
    private CompletableFuture<Server> launch(ServerConfig config) {
        CompletableFuture<Server> started = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    Server server = Server.launch(config, (agent, cause) -> failure = cause);
                    if (!started.complete(server)) {
                        server.close();
                    }
                },
                "stele-start-" + config.name());
        thread.setUncaughtExceptionHandler((failed, cause) -> started.completeExceptionally(cause));
        thread.setDaemon(true);
        thread.start();
        return started.orTimeout(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void configure(List<String> flags) {
        ClusterLayout layout = ClusterLayout.loopback(directory, FreePorts.find(2 * servers.length), flags);
        for (int member = 0; member < servers.length; member++) {
            List<String> all = layout.arguments(member, List.of("--wal-segment-bytes=" + 4 * 1024 * 1024), flags);
            ServerOptions options = new ServerOptions();
            new CommandLine(options).setOverwrittenOptionsAllowed(true).parseArgs(all.toArray(String[]::new));
            configs.add(options.toConfig());
        }
    }

    private static void checkJvm() {
        Module base = Object.class.getModule();
        Module own = EmbeddedStele.class.getModule();
        List<String> missing = new ArrayList<>();
        for (String name : OPENED_PACKAGES) {
            if (!(name.startsWith("jdk.") ? base.isExported(name, own) : base.isOpen(name, own))) {
                missing.add("--add-opens=java.base/" + name + "=ALL-UNNAMED");
            }
        }
        if (!missing.isEmpty()) {
            throw new IllegalStateException("the embedded server needs the JVM flags " + String.join(" ", missing));
        }
        if (EmbeddedStele.class.getResource("/io/netty/channel/MultiThreadIoEventLoopGroup.class") == null) {
            throw new IllegalStateException(
                    "the embedded server needs Netty 4.2; under Spring Boot, set netty.version");
        }
        System.getProperties().putIfAbsent("chronicle.analytics.disable", "true");
        System.getProperties().putIfAbsent("chronicle.announcer.disable", "true");
    }
}
