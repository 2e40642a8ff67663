package io.stele.perf.versus;

import io.grpc.StatusRuntimeException;
import io.stele.client.SteleException;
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

    private final List<Process> processes = new ArrayList<>();
    private final List<ServerMemory> memories = new ArrayList<>();
    private final Path directory;
    private List<String> endpoints = new ArrayList<>();
    private Access access = Access.PLAINTEXT;

    private BenchCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts the members and returns when they have a leader. */
    public static BenchCluster start(String program, ClusterAdmin admin, Path directory, int members, boolean isSecure)
            throws IOException, InterruptedException {
        BenchCluster cluster = new BenchCluster(Files.createDirectories(directory));
        try {
            cluster.launch(program, members, isSecure);
            cluster.awaitLeader(admin);
            if (isSecure) {
                String password = UUID.randomUUID().toString();
                admin.enableAuth(cluster.endpoints.get(0), cluster.access, password);
                cluster.access = cluster.access.as(ClusterAdmin.USER, password);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Where to send the load so that it reaches the leader directly. */
    public List<String> endpoints() {
        return endpoints;
    }

    public Access access() {
        return access;
    }

    /** The highest resident memory of any member so far, without file-backed pages. */
    public long memoryBytes() {
        return memories.stream().mapToLong(ServerMemory::anonymousMax).max().orElse(0);
    }

    @Override
    public void close() {
        memories.forEach(ServerMemory::close);
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            process.onExit()
                    .completeOnTimeout(process, 10, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly()
                    .onExit()
                    .join();
        }
    }

    private void launch(String program, int members, boolean isSecure) throws IOException {
        int[] ports = FreePorts.find(2 * members);
        String base = (isSecure ? "https://" : "http://") + HOST + ":";
        List<String> tlsFlags = isSecure ? createCertificates() : List.of();
        String initial = IntStream.range(0, members)
                .mapToObj(i -> "m" + i + "=" + base + ports[members + i])
                .collect(Collectors.joining(","));
        for (int i = 0; i < members; i++) {
            List<String> command = new ArrayList<>(List.of(
                    program,
                    "--name=m" + i,
                    "--data-dir=" + directory.resolve("m" + i),
                    "--listen-client-urls=" + base + ports[i],
                    "--advertise-client-urls=" + base + ports[i],
                    "--listen-peer-urls=" + base + ports[members + i],
                    "--initial-advertise-peer-urls=" + base + ports[members + i],
                    "--initial-cluster=" + initial,
                    "--quota-backend-bytes=" + (64L << 30)));
            command.addAll(tlsFlags);
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("m" + i + ".log").toFile())
                    .start();
            processes.add(process);
            endpoints.add(HOST + ":" + ports[i]);
            memories.add(ServerMemory.of(process.pid(), endpoints.get(i)));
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

    private void awaitLeader(ClusterAdmin admin) throws InterruptedException {
        long deadlineNs = System.nanoTime() + START_NS_MAX;
        while (true) {
            try {
                endpoints = admin.loadEndpoints(endpoints, access);
                return;
            } catch (SteleException | StatusRuntimeException | BenchException e) {
                if (System.nanoTime() - deadlineNs > 0 || !processes.stream().allMatch(Process::isAlive)) {
                    throw new BenchException(
                            "the cluster did not start; see the logs in " + directory + ": " + Reason.of(e), e);
                }
                Thread.sleep(POLL_MS);
            }
        }
    }
}
