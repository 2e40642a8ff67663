package io.stele.perf.versus;

import io.grpc.StatusRuntimeException;
import io.stele.client.SteleException;
import io.stele.perf.crash.DirectoryTree;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import io.stele.perf.load.ServerMemory;
import io.stele.server.FreePorts;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stele or etcd members on the loopback interface, started with the same flags. A secure cluster has mutual TLS for
 * clients and peers, and authentication with a user who may read and write the benchmark's keys only.
 */
public final class BenchCluster implements AutoCloseable {
    private static final long START_NS_MAX = TimeUnit.SECONDS.toNanos(90);
    private static final long POLL_MS = 200;
    private static final String HOST = "127.0.0.1";

    private final List<List<String>> commands = new ArrayList<>();
    private final List<MemberProcess> processes = new ArrayList<>();
    private final List<ServerMemory> memories = new ArrayList<>();
    private final List<String> memberEndpoints = new ArrayList<>();
    private final Side side;
    private final Path directory;
    private List<String> endpoints = memberEndpoints;
    private Access access = Access.PLAINTEXT;

    private BenchCluster(Side side, Path directory) {
        this.side = side;
        this.directory = directory;
    }

    /** Starts the members and returns when they have a leader. */
    public static BenchCluster start(Side side, Path directory, int members, boolean isSecure)
            throws IOException, InterruptedException {
        BenchCluster cluster = configure(side, directory, members, isSecure);
        try {
            cluster.launch();
            cluster.awaitLeader();
            if (isSecure) {
                String password = UUID.randomUUID().toString();
                side.admin().enableAuth(cluster.endpoints.get(0), cluster.access, password);
                cluster.access = cluster.access.as(ClusterAdmin.USER, password);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** A cluster whose members have not been started. */
    static BenchCluster configure(Side side, Path directory, int members, boolean isSecure) throws IOException {
        BenchCluster cluster = new BenchCluster(side, Files.createDirectories(directory));
        cluster.addCommands(members, isSecure);
        return cluster;
    }

    /** Where to send the load so that it reaches the leader directly. */
    public List<String> endpoints() {
        return endpoints;
    }

    public Access access() {
        return access;
    }

    /** The highest resident memory of any member since it was started, without file-backed pages. */
    public long memoryBytes() {
        return memories.stream().mapToLong(ServerMemory::anonymousMax).max().orElse(0);
    }

    Side side() {
        return side;
    }

    List<String> memberEndpoints() {
        return memberEndpoints;
    }

    List<MemberProcess> members() {
        return processes;
    }

    Path dataDirectory(int member) {
        return directory.resolve("m" + member);
    }

    /** CPU time of all members together. */
    long cpuNs() {
        return processes.stream().mapToLong(MemberProcess::cpuNs).sum();
    }

    /** Starts the members, again or for the first time, and returns how long the slowest took to be ready. */
    long launch() throws IOException, InterruptedException {
        for (int i = 0; i < commands.size(); i++) {
            MemberProcess process = new MemberProcess(commands.get(i), directory.resolve("m" + i + ".log"));
            processes.add(process);
            memories.add(ServerMemory.of(process.pid(), memberEndpoints.get(i)));
        }
        long readyNs = 0;
        for (MemberProcess process : processes) {
            readyNs = Math.max(readyNs, process.awaitReadyNs());
        }
        return readyNs;
    }

    /** Ends the members with SIGTERM. */
    void stop() {
        processes.forEach(MemberProcess::requestStop);
        boolean isClean = true;
        for (MemberProcess process : processes) {
            isClean &= process.awaitStop();
        }
        close();
        if (!isClean) {
            throw new BenchException("a member did not stop after SIGTERM; see the logs in " + directory);
        }
    }

    /** Ends the members with SIGKILL and deletes their data. The logs stay. */
    void deleteData() throws IOException {
        close();
        for (int i = 0; i < commands.size(); i++) {
            DirectoryTree.delete(dataDirectory(i));
        }
    }

    /** Ends the members with SIGKILL. They can be launched again. */
    @Override
    public void close() {
        memories.forEach(ServerMemory::close);
        memories.clear();
        processes.forEach(MemberProcess::kill);
        processes.clear();
    }

    private void addCommands(int members, boolean isSecure) throws IOException {
        int[] ports = FreePorts.find(2 * members);
        String base = (isSecure ? "https://" : "http://") + HOST + ":";
        List<String> tlsFlags = isSecure ? createCertificates() : List.of();
        String initial = IntStream.range(0, members)
                .mapToObj(i -> "m" + i + "=" + base + ports[members + i])
                .collect(Collectors.joining(","));
        for (int i = 0; i < members; i++) {
            List<String> command = new ArrayList<>(List.of(
                    side.program(),
                    "--name=m" + i,
                    "--data-dir=" + dataDirectory(i),
                    "--listen-client-urls=" + base + ports[i],
                    "--advertise-client-urls=" + base + ports[i],
                    "--listen-peer-urls=" + base + ports[members + i],
                    "--initial-advertise-peer-urls=" + base + ports[members + i],
                    "--initial-cluster=" + initial,
                    "--quota-backend-bytes=" + (64L << 30)));
            command.addAll(tlsFlags);
            command.addAll(side.flags());
            commands.add(command);
            memberEndpoints.add(HOST + ":" + ports[i]);
        }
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

    void awaitLeader() throws InterruptedException {
        long deadlineNs = System.nanoTime() + START_NS_MAX;
        while (true) {
            try {
                endpoints = side.admin().loadEndpoints(memberEndpoints, access);
                return;
            } catch (SteleException | StatusRuntimeException | BenchException e) {
                if (System.nanoTime() - deadlineNs > 0 || !processes.stream().allMatch(MemberProcess::isAlive)) {
                    throw new BenchException(
                            "the cluster did not start; see the logs in " + directory + ": " + Reason.of(e), e);
                }
                Thread.sleep(POLL_MS);
            }
        }
    }
}
