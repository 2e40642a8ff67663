package io.stele.perf.process;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.protocol.ClusterLayout;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster harness of the benchmarks and the system tests: Stele or etcd members m0, m1, ... in child processes. A
 * member keeps its ports, data directory and log file across restarts, also when another build restarts it.
 */
public final class ProcessCluster implements AutoCloseable {
    private final Program program;
    private final ClusterLayout layout;
    private final MemberHosts hosts;

    private final List<String> flags;

    private final ServerProcess[] nodes;
    private final long[] memberIds;

    /** A plaintext cluster on loopback that has not been started. */
    public ProcessCluster(Program program, Path directory, int count, List<String> flags) {
        this(program, directory, count, flags, MemberHosts.LOOPBACK, "http");
    }

    /**
     * A cluster that has not been started.
     *
     * @param flags what every member gets beside its name, directory and URLs.
     * @param scheme of the client and peer URLs.
     */
    public ProcessCluster(
            Program program, Path directory, int count, List<String> flags, MemberHosts hosts, String scheme) {
        this.program = program;

        this.hosts = hosts;

        this.flags = flags;
        layout = ClusterLayout.of(directory, 0, FreePorts.find(2 * count), hosts::address, scheme, scheme);
        nodes = new ServerProcess[count];
        memberIds = new long[count];
    }

    /** Starts members of this build on loopback, and returns when they serve. */
    public static ProcessCluster start(Path directory, int count, List<String> flags)
            throws IOException, InterruptedException {
        return start(directory, count, flags, MemberHosts.LOOPBACK);
    }

    /** Starts members of this build, and returns when they serve. */
    public static ProcessCluster start(Path directory, int count, List<String> flags, MemberHosts hosts)
            throws IOException, InterruptedException {
        ProcessCluster cluster = new ProcessCluster(Program.stele(), directory, count, flags, hosts, "http");
        try {
            cluster.startAll();
            cluster.readMemberIds();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void readMemberIds() {
        for (int i = 0; i < count(); i++) {
            try (SteleClient client = SteleClient.connect(new ClientContext().endpoints(endpoint(i)))) {
                memberIds[i] = client.maintenance().status().join().header().memberId();
            }
        }
    }

    /** Starts or restarts all members, and returns how long the slowest took to be ready. */
    public long startAll() throws IOException, InterruptedException {
        return startAll(process -> {});
    }

    /** The same, and passes on each process as soon as it exists. */
    public long startAll(Consumer<ServerProcess> onLaunch) throws IOException, InterruptedException {
        for (int i = 0; i < count(); i++) {
            onLaunch.accept(launch(i, program));
        }
        long readyNs = 0;
        for (ServerProcess node : nodes) {
            readyNs = Math.max(readyNs, node.awaitReadyNs());
        }
        return readyNs;
    }

    /** Restarts a member and returns when it serves, which needs a quorum. */
    public void start(int member) throws IOException, InterruptedException {
        launch(member, program).awaitReadyNs();
    }

    /** Starts a member with the given build and does not wait for it. */
    public ServerProcess launch(int member, Program build) throws IOException {
        if (nodes[member] != null && nodes[member].isAlive()) {
            throw new IllegalStateException(name(member) + " is still running");
        }
        Files.createDirectories(layout.directory());
        nodes[member] = new ServerProcess(build.behind(hosts.wrapper(member)), arguments(member), log(member));
        return nodes[member];
    }

    /** The member's command line. */
    public List<String> arguments(int member) {
        return arguments(member, dataDirectory(member), clientUrl(member), peerUrl(member));
    }

    /** The command line of a process that claims to be the member, with another directory or other listeners. */
    public List<String> arguments(int member, Path dataDirectory, String clientUrl, String listenPeerUrl) {
        List<String> own = new ArrayList<>(layout.peerFlags(member));
        own.set(0, "--listen-peer-urls=" + listenPeerUrl);
        own.addAll(List.of(
                "--data-dir=" + dataDirectory,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl));
        return layout.arguments(member, own, flags);
    }

    public int count() {
        return nodes.length;
    }

    public String name(int member) {
        return layout.names().get(member);
    }

    /** The member's latest process. */
    public ServerProcess node(int member) {
        return nodes[member];
    }

    /** The latest process of each member that has been started. */
    public List<ServerProcess> nodes() {
        return Stream.of(nodes).filter(Objects::nonNull).toList();
    }

    public Path dataDirectory(int member) {
        return layout.dataDirectory(member);
    }

    public Path log(int member) {
        return layout.directory().resolve(name(member) + ".log");
    }

    /** The host and port for clients. */
    public String endpoint(int member) {
        return clientUrl(member).replaceFirst(".*://", "");
    }

    public List<String> endpoints() {
        return IntStream.range(0, count()).mapToObj(this::endpoint).toList();
    }

    public String clientUrl(int member) {
        return layout.clientUrls().get(member);
    }

    public String peerUrl(int member) {
        return layout.peerUrls().get(member);
    }

    public String initialCluster() {
        return layout.initialCluster();
    }

    /** Known only in a cluster that a static {@code start} method returned. */
    public long memberId(int member) {
        if (memberIds[member] == 0) {
            throw new IllegalStateException("the member IDs have not been read");
        }
        return memberIds[member];
    }

    /** The leader according to the member that answers the client, or -1 if it knows none. */
    public int leader(SteleClient client) {
        long leaderId = client.maintenance().status().join().leaderId();
        return IntStream.range(0, count())
                .filter(i -> memberId(i) == leaderId)
                .findFirst()
                .orElse(-1);
    }

    /** Stops the running members with SIGTERM, one after the other. */
    public void stop() throws InterruptedException {
        for (ServerProcess node : nodes()) {
            node.stop();
        }
    }

    /** Kills the running members. */
    @Override
    public void close() {
        nodes().forEach(ServerProcess::kill);
        nodes().forEach(ServerProcess::close);
    }
}
