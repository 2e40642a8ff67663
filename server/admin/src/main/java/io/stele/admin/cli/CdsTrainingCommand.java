package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.node.platform.MemoryReturn;
import io.stele.node.platform.ThreadScheduling;
import io.stele.protocol.DirectoryTree;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.server.logging.LogSetup;
import io.stele.server.node.agent.FailStop;
import io.stele.server.warmup.SampleLoad;
import io.stele.server.warmup.ScratchCluster;
import io.stele.settings.ServerConfig;
import io.stele.transport.platform.FreePorts;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The CDS training run, which {@code bin/stele} starts once after each build. In a temporary directory and on the
 * loopback interface, it starts a member with mutual TLS from flags, and restores its state as a snapshot, and sends
 * the sample load to a scratch cluster with TLS. The JVM then archives the classes of all that. Flags in the
 * environment have no effect on it.
 */
@Command(name = "rehearse", hidden = true, description = "Runs the sample load once; for preparing fast starts.")
final class CdsTrainingCommand implements Callable<Integer> {
    private static final long TIMEOUT_SECONDS = 60;

    private static final FailStop FAIL = (agent, cause) -> {
        throw new IllegalStateException(agent + " failed", cause);
    };

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Path directory = Files.createTempDirectory("stele-rehearsal");
        FutureTask<Integer> training = new FutureTask<>(() -> train(directory));
        try {
            new Thread(training, "stele-training").start(); // a member without a quorum would wait forever
            return training.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            LogSetup.close();
            DirectoryTree.delete(directory);
        }
    }

    private static int train(Path directory) throws IOException {
        ServerConfig config = configure(flags(directory));
        try (Server server = Server.launch(config, FAIL)) {
            ThreadScheduling.deferStartUpAndCompilers();
            new MemoryReturn(System.nanoTime()).poll(System.nanoTime());
            String url = server.clientUrls().get(0);
            fetch(url + "/health", null);
            fetch(url + "/metrics", null);
            fetch(url + "/v3/kv/put", "{\"key\":\"aw==\"}");
        }
        String snapshot = directory.resolve("snapshot").toString();
        run("snapshot", "salvage", config.dataDirectory().resolve("pages").toString(), snapshot);
        run("snapshot", "restore", snapshot, "--data-dir=" + directory.resolve("restored"));
        try (ScratchCluster cluster = new ScratchCluster(config, directory.resolve("scratch"));
                SampleLoad load = new SampleLoad()) {
            cluster.start(Server.scratchLauncher(), load, FAIL, () -> false);
            LoggerFactory.getLogger(CdsTrainingCommand.class)
                    .info("{} of {} sample requests succeeded", load.succeededCount(), load.sentCount());
        }
        // A member builds its first map only after many reads. Archived classes take none of its own memory.
        new ChronicleKeyIndex(new IndexContext()
                        .buildInBackground(false)
                        .notices(LoggerFactory.getLogger(CdsTrainingCommand.class)::warn))
                .close();
        return 0;
    }

    private static void run(String... args) {
        if (Main.commandLine(List.of(args)).execute(args) != 0) {
            throw new IllegalStateException("stele " + String.join(" ", args) + " failed");
        }
    }

    /** The first client URL has no TLS. */
    private static String[] flags(Path directory) {
        CertificateAuthority authority = CertificateAuthority.create(directory, "ca");
        CertificateFiles member = authority.issue("member", "127.0.0.1");
        int[] ports = FreePorts.find(2);
        List<String> flags = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("member"),
                "--listen-client-urls=http://127.0.0.1:0,https://127.0.0.1:" + ports[0],
                "--listen-peer-urls=https://127.0.0.1:" + ports[1],
                "--initial-advertise-peer-urls=https://127.0.0.1:" + ports[1],
                "--wal-segment-bytes=4194304"));
        for (String prefix : List.of("--", "--peer-")) {
            flags.add(prefix + "cert-file=" + member.certFile());
            flags.add(prefix + "key-file=" + member.keyFile());
            flags.add(prefix + "trusted-ca-file=" + authority.certFile());
            flags.add(prefix + "client-cert-auth");
        }
        return flags.toArray(String[]::new);
    }

    private static ServerConfig configure(String... flags) {
        CommandLine command =
                Main.commandLine(List.of(flags)).setDefaultValueProvider(ServerOptions.defaults(Map.of(), flags));
        command.parseArgs(flags);
        return command.<Main>getCommand().configure();
    }

    /** Loads the HTTP server's classes. {@code body} is null for a GET. */
    private static void fetch(String url, String body) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Connection", "close");
        if (body != null) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(US_ASCII));
        }
        try (InputStream response = connection.getInputStream()) {
            response.readAllBytes();
        }
    }
}
