package io.stele.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stele.server.config.LaunchSettings;
import io.stele.server.config.ServerOptions;
import io.stele.server.node.agent.FailStop;
import io.stele.server.warmup.SampleLoad;
import io.stele.server.warmup.ScratchCluster;
import io.stele.server.warmup.WarmUp;
import io.stele.settings.ConfigException;
import io.stele.settings.ServerConfig;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The server's warm-up. It is tested in this module because the load includes the gateway's gRPC client. */
@Tag("slow")
@Timeout(120)
class MemberWarmUpTest {
    private static final String HOST = "127.0.0.1";
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final String BEGUN = "warming up for at most";
    private static final int REQUEST_COUNT = 600;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final FailStop failStop = (agent, cause) -> failures.add(cause);
    private final int[] peerPorts = FreePorts.find(3);
    private final Logger logger = (Logger) LoggerFactory.getLogger(WarmUp.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void recordTheLog() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void checkNothingFailed() {
        logger.detachAppender(log);
        logger.setLevel(null);
        assertEquals(List.of(), failures);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void shouldServeAllSampleRequestsAndLeaveNothingBehind(String scheme) throws IOException {
        ServerConfig real = config(
                "real",
                "--listen-client-urls=" + scheme + "://127.0.0.1:0",
                "--auto-tls",
                "--listen-peer-urls=" + scheme + "://127.0.0.1:1",
                "--peer-auto-tls");
        Path scratch = directory.resolve("scratch");
        try (ScratchCluster cluster = new ScratchCluster(real, scratch);
                SampleLoad load = new SampleLoad()) {
            assertTrue(cluster.start(Server.scratchLauncher(), load, failStop, () -> false));
            load.run(REQUEST_COUNT, () -> false);

            // A stall of this JVM may cost the scratch leader its term, and with it one batch.
            assertTrue(load.succeededCount() >= REQUEST_COUNT * 9 / 10, "succeeded: " + load.succeededCount());
        }
        assertFalse(Files.exists(scratch));
    }

    @Test
    void shouldNotWarmUpInANewCluster() throws Exception {
        CompletableFuture<Server> other = CompletableFuture.supplyAsync(() -> Server.launch(member(0), failStop));
        try (Server cold = Server.launch(member(1), failStop, new LaunchSettings().warmUpTimeoutNs(FOR_EVER_NS));
                Server warm = other.join()) {
            post(warm, "put", "{\"key\":\"aw==\"}"); // a client of the first member does not start it

            assertTrue(cold.awaitWarmUp(() -> false));

            assertEquals(List.of(), lines());
            String all = post(cold, "range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
            assertTrue(all.contains("\"count\":\"1\"") && all.contains("\"revision\":\"2\""), all);
        }
        assertFalse(Files.exists(directory.resolve("m1").resolve(WarmUp.DIRECTORY)));
    }

    @Test
    void shouldWarmUpBehindClosedPortsOnlyWhenRejoiningAClusterInUse() throws Exception {
        List<CompletableFuture<Server>> others = Stream.of(0, 1)
                .map(number -> CompletableFuture.supplyAsync(
                        () -> Server.launch(member(number, 3), failStop), task -> new Thread(task).start()))
                .toList();
        try (Server first = others.get(0).join();
                Server second = others.get(1).join()) {
            Server.launch(member(2, 3), failStop).close();
            try (Server restarted =
                    Server.launch(member(2, 3), failStop, new LaunchSettings().warmUpTimeoutNs(FOR_EVER_NS))) {
                assertTrue(restarted.awaitWarmUp(() -> false));
                assertEquals(List.of(), lines());
            }
            assertTrue(post(first, "put", "{\"key\":\"aw==\"}").contains("\"revision\":\"2\""));

            try (Server cold =
                    Server.launch(member(2, 3), failStop, new LaunchSettings().warmUpTimeoutNs(FOR_EVER_NS))) {
                assertFalse(cold.awaitWarmUp(() -> lines().stream().anyMatch(line -> line.startsWith(BEGUN))));
                int port = URI.create(cold.clientUrls().get(0)).getPort();
                assertThrows(ConnectException.class, () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
                assertEquals(200, httpStatus(cold, "/livez"));
                assertEquals(503, httpStatus(cold, "/readyz"));
                assertEquals(503, httpStatus(cold, "/health"));

                CloseHelper.close(second.status().leads() ? first : second);

                assertTrue(cold.awaitWarmUp(() -> false));
                String metrics = get(cold, "/metrics");
                assertFalse(metrics.lines().anyMatch(line -> line.matches("grpc_server_.* [1-9].*")), metrics);
                String all = post(cold, "range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
                assertTrue(all.contains("\"count\":\"1\"") && all.contains("\"revision\":\"2\""), all);
            }
        }
        assertFalse(Files.exists(directory.resolve("m2").resolve(WarmUp.DIRECTORY)));
    }

    private List<String> lines() {
        synchronized (log) { // the appender's lock
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    @Test
    void shouldOpenItsPortsAtTheTimeout() throws IOException {
        CompletableFuture<Server> other = CompletableFuture.supplyAsync(() -> Server.launch(member(0), failStop));
        try (Server cold = Server.launch(member(1), failStop, new LaunchSettings().warmUpTimeoutNs(1));
                Server warm = other.join()) {
            new Socket(
                            InetAddress.getLoopbackAddress(),
                            URI.create(cold.clientUrls().get(0)).getPort())
                    .close();
            assertTrue(warm.status().led());
        }
    }

    @Test
    void shouldNotWarmUpAloneAndDeleteWhatAKilledProcessLeft() throws IOException {
        ServerConfig alone =
                config("m0", "--listen-client-urls=http://127.0.0.1:0", "--listen-peer-urls=" + peerUrl(0));
        Path leftover = Files.createDirectories(
                alone.dataDirectory().resolve(WarmUp.DIRECTORY).resolve("m1"));

        try (Server server = Server.launch(alone, failStop, new LaunchSettings().warmUpTimeoutNs(FOR_EVER_NS))) {
            new Socket(
                            InetAddress.getLoopbackAddress(),
                            URI.create(server.clientUrls().get(0)).getPort())
                    .close();
            assertFalse(Files.exists(leftover.getParent()));
        }
    }

    @Test
    void shouldParseTheTimeout() {
        assertEquals(TimeUnit.SECONDS.toNanos(10), options().warmUpTimeoutNs());
        assertEquals(0, options("--warm-up-timeout=0").warmUpTimeoutNs());
        assertThrows(ConfigException.class, options("--warm-up-timeout=soon")::warmUpTimeoutNs);
    }

    private static String post(Server server, String call, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(server.clientUrls().get(0) + "/v3/kv/" + call))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String peerUrl(int member) {
        return "http://" + HOST + ":" + peerPorts[member];
    }

    private ServerConfig member(int number) {
        return member(number, 2);
    }

    private ServerConfig member(int number, int memberCount) {
        return config(
                "m" + number,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-metrics-urls=http://127.0.0.1:0",
                "--election-timeout=1000",
                "--listen-peer-urls=" + peerUrl(number),
                IntStream.range(0, memberCount)
                        .mapToObj(i -> "m" + i + "=" + peerUrl(i))
                        .collect(Collectors.joining(",", "--initial-cluster=", "")));
    }

    private ServerConfig config(String name, String... flags) {
        Stream<String> common =
                Stream.of("--name=" + name, "--data-dir=" + directory.resolve(name), "--wal-segment-bytes=4194304");
        return options(Stream.concat(common, Stream.of(flags)).toArray(String[]::new))
                .toConfig();
    }

    private static ServerOptions options(String... flags) {
        return CommandLine.populateCommand(new ServerOptions(), flags);
    }

    private static String get(Server server, String path) throws IOException {
        try (InputStream in =
                URI.create(server.metricsUrls().get(0) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static int httpStatus(Server server, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(server.metricsUrls().get(0) + path).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
