package io.stele.testkit;

import java.time.Duration;
import io.stele.client.ClientContext;
import io.stele.client.ConnectionState;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.protocol.ClusterLayout;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * Starts processes of etcd in place of the test kit's members. The script {@code etcd-client} puts this class first on
 * the class path, so that tests which were written for Stele run against etcd unchanged.
 */
public final class EmbeddedStele implements AutoCloseable {
    private static final String STELE_ONLY = "--(checkpoint-bytes|wal-segment-bytes|log-level|name)=.*";

    private final ClusterLayout layout;
    private final List<String> flags;
    private final Process[] members;
    private final List<AutoCloseable> fronts = new ArrayList<>();

    /** Null if the clients connect directly, as they do to members that have TLS. */
    private final int[] frontPorts;

    private EmbeddedStele(int count, List<String> flags) throws IOException {
        this.flags = flags.stream().filter(flag -> !flag.matches(STELE_ONLY)).toList();
        int[] ports = FreePorts.find(3 * count);
        layout = ClusterLayout.loopback(Files.createTempDirectory("etcd"), Arrays.copyOf(ports, 2 * count), flags);
        frontPorts = Front.isWanted() && layout.clientUrls().get(0).startsWith("http:")
                ? Arrays.copyOfRange(ports, 2 * count, 3 * count)
                : null;
        members = new Process[count];
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    public static EmbeddedStele start() throws IOException, InterruptedException {
        return start(1);
    }

    public static EmbeddedStele start(int count, String... flags) throws IOException, InterruptedException {
        EmbeddedStele cluster = new EmbeddedStele(count, List.of(flags));
        cluster.restartStopped();
        for (int member = 0; cluster.frontPorts != null && member < count; member++) {
            cluster.fronts.add(Front.start(
                    cluster.frontPorts[member],
                    cluster.layout.clientUrls().get(member),
                    cluster.layout.directory().resolve("front" + member)));
        }
        return cluster;
    }

    public String endpoints() {
        return String.join(
                ",", IntStream.range(0, members.length).mapToObj(this::endpoint).toList());
    }

    public String endpoint(int member) {
        return frontPorts == null ? layout.clientUrls().get(member) : "http://127.0.0.1:" + frontPorts[member];
    }

    public SteleClient connect() {
        return SteleClient.connect(new ClientContext().endpoints(endpoints()).connectTimeout(Duration.ofMinutes(1)));
    }

    public int leader() throws InterruptedException {
        for (int member = 0; ; member = (member + 1) % members.length) {
            if (members[member] != null && (members.length == 1 || leads(member))) {
                return member;
            }
            Thread.sleep(10);
        }
    }

    private boolean leads(int member) {
        try (SteleClient client = SteleClient.connect(layout.clientUrls().get(member))) {
            StatusResult status = client.maintenance().status().join();
            return status.leaderId() == status.header().memberId();
        }
    }

    public int stopLeader() throws InterruptedException {
        int leader = leader();
        stop(leader);
        return leader;
    }

    /** etcd waits seconds for open streams after it has handed over its leadership, so it is then killed. */
    public void stop(int member) throws InterruptedException {
        Process process = members[member];
        members[member] = null;
        if (process != null) {
            process.destroy();
            process.waitFor(300, TimeUnit.MILLISECONDS);
            process.destroyForcibly().waitFor();
        }
    }

    public void restartStopped() throws IOException, InterruptedException {
        for (int member = 0; member < members.length; member++) {
            if (members[member] == null) {
                members[member] = launch(member);
            }
        }
        for (int member = 0; member < members.length; member++) {
            while (!Files.readString(log(member)).contains("serving client traffic")) {
                if (members[member].waitFor(10, TimeUnit.MILLISECONDS)) {
                    throw new IllegalStateException("etcd has exited: " + Files.readString(log(member)));
                }
            }
        }
        if (endpoint(0).startsWith("http:")) {
            awaitConnection(layout.clientUrls().get(0));
        }
        leader();
        for (int member = 0; member < fronts.size(); member++) { // a proxy pauses between its attempts to reconnect
            awaitConnection(endpoint(member));
        }
    }

    /** The first call also loads gRPC, which on a busy machine takes longer than a test's connect timeout. */
    private static void awaitConnection(String url) throws InterruptedException {
        try (SteleClient client =
                SteleClient.connect(new ClientContext().endpoints(url).connectLazily(true))) {
            while (client.connectionState() != ConnectionState.CONNECTED) {
                Thread.sleep(10);
            }
        }
    }

    private Process launch(int member) throws IOException {
        int heartbeatMs = members.length == 1 ? 10 : 50;
        List<String> defaults = new ArrayList<>(layout.peerFlags(member));
        defaults.add("--advertise-client-urls=" + endpoint(member));
        defaults.add("--heartbeat-interval=" + heartbeatMs);
        defaults.add("--election-timeout=" + 10 * heartbeatMs);
        defaults.add("--logger=zap");
        List<String> command = layout.arguments(member, defaults, flags);
        command.add(0, System.getProperty("etcd.program"));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(member).toFile())
                .start();
    }

    private Path log(int member) {
        return layout.directory().resolve(member + ".log");
    }

    @Override
    public void close() {
        CloseHelper.closeAll(fronts);
        for (Process process : members) {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
        IoUtil.delete(layout.directory().toFile(), false);
    }
}
