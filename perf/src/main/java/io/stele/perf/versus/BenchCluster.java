package io.stele.perf.versus;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.VersionResult;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.harness.Program;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Reason;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ServerProcess;
import io.stele.protocol.DirectoryTree;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stele or etcd members on the loopback interface, started with the same flags. A secure cluster has mutual TLS for
 * clients and peers, and authentication with a user who may read and write the benchmark's keys only.
 */
final class BenchCluster implements AutoCloseable {
    private static final long START_NS_MAX = TimeUnit.SECONDS.toNanos(90);
    private static final long POLL_MS = 200;
    private static final String HOST = "127.0.0.1";
    private static final String USER = "bench";
    private static final Bytes PREFIX = Bytes.of("bench/");

    private final List<ServerMemory> memories = new ArrayList<>();
    private final Side side;
    private final Path directory;
    private final boolean isSecure;
    private final ProcessCluster processes;

    private Access access = Access.PLAINTEXT;

    /** Does not start the members. */
    BenchCluster(Side side, Path directory, int members, boolean isSecure, MemberHosts hosts, Duration retention)
            throws IOException {
        this.side = side;
        this.directory = Files.createDirectories(directory);
        this.isSecure = isSecure;
        List<String> flags = new ArrayList<>(List.of("--quota-backend-bytes=" + (64L << 30)));
        flags.add("--auto-compaction-retention=" + retention.toSeconds() + "s");
        if (isSecure) {
            flags.addAll(createCertificates());
            flags.add("--bcrypt-cost=4"); // every connection logs in, and no row measures that
        }
        flags.addAll(side.flags());
        processes = new ProcessCluster(
                Program.of(side.program()), directory, members, flags, hosts, isSecure ? "https" : "http");
    }

    /** Starts the members and waits for a leader. Returns how long the slowest took to be ready. */
    long start() throws IOException, InterruptedException {
        long readyNs = launch();
        awaitLeader();
        if (isSecure) {
            String password = UUID.randomUUID().toString();
            try (GrpcCalls calls = calls(0)) {
                calls.enableAuth(USER, password, PREFIX);
            }
            access = access.as(USER, password);
        }
        return readyNs;
    }

    Access access() {
        return access;
    }

    /** The most that any member has held since it was started: anonymous pages, and its files in /dev/shm. */
    long memoryBytes() {
        return memories.stream().mapToLong(ServerMemory::heldMax).max().orElse(0);
    }

    Side side() {
        return side;
    }

    List<String> endpoints() {
        return processes.endpoints();
    }

    List<ServerProcess> members() {
        return processes.nodes();
    }

    GrpcCalls calls(int member) {
        return new GrpcCalls(processes.endpoint(member), access);
    }

    Path dataDirectory(int member) {
        return processes.dataDirectory(member);
    }

    /** CPU time of all members together. */
    long cpuNs() {
        return members().stream().mapToLong(ServerProcess::cpuNs).sum();
    }

    /** Starts the members, again or for the first time, and returns how long the slowest took to be ready. */
    long launch() throws IOException, InterruptedException {
        return processes.startAll(process -> memories.add(ServerMemory.of(process.pid())));
    }

    /** Starts one member that is not running, and returns when it is ready. */
    void start(int member, String... moreFlags) throws IOException, InterruptedException {
        List<String> command =
                Stream.concat(Stream.of(side.program()), Stream.of(moreFlags)).toList();
        processes.launch(member, new Program(command, Map.of(), null)).awaitReadyNs();
    }

    /** Ends one member with SIGKILL and deletes its data. */
    void deleteMember(int member) throws IOException {
        processes.node(member).close();
        DirectoryTree.delete(dataDirectory(member));
    }

    int follower() {
        try (GrpcCalls first = calls(0)) {
            StatusResponse status = first.store().status();
            return status.getLeader() == status.getHeader().getMemberId() ? 1 : 0;
        }
    }

    String peerUrl(int member) {
        return processes.peerUrl(member);
    }

    /** Throws unless the member has so many of these keys. */
    void requireKeys(int member, LoadKeys keys, long expected) {
        try (GrpcCalls calls = calls(member)) {
            long count = calls.count(keys);
            if (count != expected) {
                throw new BenchException(
                        "member " + member + " of " + side.name() + " has " + count + " keys, not " + expected);
            }
        }
    }

    /** The flags with which a snapshot is restored as this member. */
    List<String> restoreFlags(int member) {
        return List.of(
                "--name=" + processes.name(member),
                "--data-dir=" + dataDirectory(member),
                "--initial-cluster=" + processes.initialCluster(),
                "--initial-advertise-peer-urls=" + peerUrl(member));
    }

    /** Ends the members with SIGTERM. */
    void stop() throws InterruptedException {
        members().forEach(ServerProcess::requestStop);
        for (ServerProcess process : members()) {
            process.awaitExit();
        }
        close();
    }

    /** Ends the members with SIGKILL and deletes their data. The logs stay. */
    void deleteData() throws IOException {
        close();
        for (int i = 0; i < processes.count(); i++) {
            DirectoryTree.delete(dataDirectory(i));
        }
    }

    /** Ends the members with SIGKILL. They can be launched again. */
    @Override
    public void close() {
        memories.forEach(ServerMemory::close);
        memories.clear();
        processes.close();
    }

    private List<String> createCertificates() {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles member = ca.issue("member", HOST);
        CertificateFiles client = ca.issue("client");
        access = new Access(true, ca.certFile(), client.certFile(), client.keyFile(), false, null, null);
        return Stream.of("--", "--peer-")
                .flatMap(prefix -> Stream.of(
                        prefix + "cert-file=" + member.certFile(),
                        prefix + "key-file=" + member.keyFile(),
                        prefix + "trusted-ca-file=" + ca.certFile(),
                        prefix + "client-cert-auth"))
                .toList();
    }

    private void awaitLeader() throws InterruptedException {
        long deadlineNs = System.nanoTime() + START_NS_MAX;
        while (true) {
            try {
                IntStream.range(0, processes.count()).forEach(this::requireReady);
                return;
            } catch (SteleException | BenchException e) {
                if (System.nanoTime() - deadlineNs > 0 || !members().stream().allMatch(ServerProcess::isAlive)) {
                    throw new BenchException(
                            "the cluster did not start; see the logs in " + directory + ": " + Reason.of(e), e);
                }
                Thread.sleep(POLL_MS);
            }
        }
    }

    /** A member of Stele must also have reached its own feature level, or the load would measure older code. */
    private void requireReady(int member) {
        try (GrpcCalls calls = calls(member)) {
            if (calls.store().status().getLeader() == 0) {
                throw new BenchException("no leader");
            }
        }
        if (side.isStele()) {
            try (SteleClient client = SteleClient.connect(access.context(List.of(processes.endpoint(member))))) {
                client.blocking().get(PREFIX);
                VersionResult version =
                        BlockingClient.await(client.maintenance().version());
                if (version.clusterFeatureLevel() < version.memberFeatureLevel()) {
                    throw new BenchException("the feature level has not been raised");
                }
            }
        }
    }
}
