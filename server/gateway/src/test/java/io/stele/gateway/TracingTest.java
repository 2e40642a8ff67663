package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.stele.gateway.OtlpReceiver.Span;
import io.stele.gateway.node.RequestWriter;
import io.stele.harness.Program;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.TraceParent;
import io.stele.protocol.TracedFrame;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestEncoder;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real member exports to a receiver on loopback. */
@Timeout(120)
final class TracingTest {
    private static final String SECRET = "s3cret";

    private final BlockingQueue<Span> received = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    @Test
    void shouldContinueTheTraceOfEachProtocol() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver(0, received::add);
                TestNode node = node(receiver.port(), 0);
                NativeCalls calls = new NativeCalls(node.port(), "")) {
            put(node, parent(1).toString());
            put(node, new TraceParent(9, 9, 9, false).toString());
            put(node, "nonsense");
            node.put("key", SECRET);
            putJson(node, "traceparent", parent(2));
            putJson(node, "Grpc-Metadata-Traceparent", parent(3));
            assertEquals(Status.OK, calls.call(nativePut(parent(4))));
            assertEquals(Status.OK, calls.call(nativePut(null)));
            assertEquals(Status.OK, calls.call(nativePut(parent(5))));

            for (int i = 1; i <= 5; i++) {
                Span request = nextRequest("fsync");
                assertEquals(parent(i).traceIdHex(), request.trace());
                assertEquals(parent(i).spanIdHex(), request.parent());
                assertEquals("etcdserverpb.KV/Put", request.name());
                assertEquals("\"key\"", request.attributes().get("stele.range"));
                assertEquals("etcd", request.attributes().get("service.name"));
                assertEquals("m1", request.attributes().get("service.instance.id"));
            }
            assertEquals(
                    Rpc.bytes(SECRET), node.kv().range(Rpc.get("key")).getKvs(0).getValue());
        }
    }

    @Test
    void shouldBeginTracesWithoutValuesOrPasswords() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver(0, received::add);
                TestNode node = node(receiver.port(), 1_000_000)) {
            node.get("/health");
            node.post("/v3/kv/txn", "{\"compare\":[{\"key\":\"a2V5\",\"target\":\"VALUE\",\"value\":\"czNjcmV0\"}]}");
            node.post("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"" + SECRET + "\"}");

            Span txn = nextRequest("apply");
            assertEquals("etcdserverpb.KV/Txn", txn.name());
            assertEquals("", txn.parent());
            Span login = nextRequest();
            assertNotEquals(txn.trace(), login.trace());
            assertEquals("9", login.attributes().get("rpc.grpc.status_code"));
            assertEquals("0", login.attributes().get("stele.request.bytes"));
        }
    }

    @Test
    @Tag("slow")
    void shouldServeAndDropSpansWhileTheCollectorHangs() throws Exception {
        int count = 6000;
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        try (OtlpReceiver receiver = new OtlpReceiver(0, span -> recovered.join());
                TestNode node = node(receiver.port(), 1_000_000);
                NativeCalls calls = new NativeCalls(node.port(), "")) {
            RequestWriter status = new RequestWriter().status();
            byte[] frame = new byte[status.length()];
            status.buffer().getBytes(0, frame);
            for (int i = 0; i < count; i++) {
                assertEquals(Status.OK, calls.call(frame));
            }
            assertEquals(0, metric(node, "exported"));
            assertTrue(count - metric(node, "dropped") <= 4096 + 256, "the queue and one batch");

            recovered.complete(null);
            while (metric(node, "exported") + metric(node, "dropped") < count) {
                Thread.sleep(20);
            }
            assertTrue(metric(node, "exported") > 0);
        } finally {
            recovered.complete(null);
        }
    }

    @Test
    @Tag("slow")
    void shouldServeWhileTheCollectorIsDown() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (TestNode node = node(notListening.getLocalPort(), 1_000_000)) {
                node.assertServes();
                while (metric(node, "dropped") < 2) {
                    Thread.sleep(20);
                }
                node.assertServes();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:%d", "passthrough:///127.0.0.1:%d", "dns:127.0.0.1:%d"})
    @Tag("slow")
    void shouldExportTheTraceStateToEachFormOfAddress(String form) throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver(0, received::add);
                TestNode node = new TestNode(
                        directory,
                        "--enable-distributed-tracing",
                        "--distributed-tracing-address=" + form.formatted(receiver.port()))) {
            node.kv()
                    .withInterceptors(
                            Rpc.attach("traceparent", parent(1).toString()),
                            Rpc.attach("tracestate", "a=1,b=2,c=" + "3".repeat(600)))
                    .put(Rpc.put("key", ""));
            assertEquals("a=1,b=2", nextRequest().state());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b:1", "ftp://127.0.0.1:1", "127.0.0.1:70000"})
    @Tag("slow")
    void shouldServeWithUnusableSettings(String address) {
        try (TestNode node = new TestNode(
                directory,
                "--enable-distributed-tracing",
                "--distributed-tracing-address=" + address,
                "--distributed-tracing-sampling-rate=2000000")) {
            node.assertServes();
        }
    }

    /** A member with these flags serves traced requests, in a JVM of its own. */
    static final class Child {
        private Child() {}

        public static void main(String[] flags) throws Exception {
            try (TestNode node = new TestNode(Path.of(flags[0]), Arrays.copyOfRange(flags, 1, flags.length));
                    NativeCalls calls = new NativeCalls(node.port(), "")) {
                put(node, parent(1).toString());
                putJson(node, "traceparent", parent(2));
                assertEquals(Status.OK, calls.call(nativePut(parent(3))));
                boolean isTracing = flags.length > 1;
                assertEquals(0, metric(node, isTracing ? "exported" : "dropped"));
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldLoadNothingWhileTracingIsOff() throws Exception {
        String log = runProgram(0, System.getProperty("java.class.path"));

        assertTrue(log.contains("io.stele.node.diagnostics.Diagnostics source:"));
        Pattern tracing =
                Pattern.compile("io\\.opentelemetry|io\\.stele.*\\.(tracing\\.|RequestTraces|TraceContextDecoder)");
        assertEquals(List.of(), log.lines().filter(tracing.asPredicate()).toList());
    }

    @Test
    @Tag("slow")
    void shouldNameTheLibrariesThatAnEmbeddedServerLacks() throws Exception {
        String path = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> !jar.contains("opentelemetry"))
                .collect(Collectors.joining(File.pathSeparator));

        try (OtlpReceiver receiver = new OtlpReceiver(0, received::add)) {
            String log = runProgram(0, path, flags(receiver.port(), 0));
            assertTrue(log.contains("--enable-distributed-tracing needs stele-gateway, opentelemetry-exporter-otlp"));
        }
    }

    private String runProgram(int exitCode, String classPath, String... flags) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(directory.toString()));
        arguments.addAll(List.of(flags));
        Program.Result result = Program.java(Path.of("../.."), classPath, Child.class.getName(), "-verbose:class")
                .run(arguments);
        String log = result.output();
        assertEquals(exitCode, result.exitCode(), () -> log.replaceAll("(?m)^.* source: .*\n", ""));
        return log;
    }

    /** Returns the next request's span. Its stages arrive before it, and must cover it without a gap. */
    private Span nextRequest(String... expectedStages) throws InterruptedException {
        List<Span> stages = new ArrayList<>();
        Span request = received.take();
        while (!request.name().contains("/")) {
            stages.add(request);
            request = received.take();
        }
        long timeNs = request.startNs();
        for (Span stage : stages) {
            assertEquals(request.trace() + request.id(), stage.trace() + stage.parent());
            assertEquals(timeNs, stage.startNs());
            timeNs = stage.endNs();
        }
        assertEquals(request.endNs(), timeNs);
        assertTrue(Math.abs(System.currentTimeMillis() - timeNs / 1_000_000) < 3_600_000, "wall-clock time");
        assertTrue(stages.stream().map(Span::name).toList().containsAll(List.of(expectedStages)), stages.toString());
        assertFalse((request + " " + stages).contains(SECRET));
        return request;
    }

    private TestNode node(int collectorPort, int samplingRate) {
        return new TestNode(directory, flags(collectorPort, samplingRate));
    }

    private static String[] flags(int collectorPort, int samplingRate) {
        return new String[] {
            "--enable-distributed-tracing",
            "--distributed-tracing-address=127.0.0.1:" + collectorPort,
            "--distributed-tracing-instance-id=m1",
            "--distributed-tracing-sampling-rate=" + samplingRate
        };
    }

    private static long metric(TestNode node, String name) throws Exception {
        Matcher line = Pattern.compile("(?m)^stele_tracing_" + name + "_requests_total (\\d+)")
                .matcher(node.metrics());
        assertTrue(line.find());
        return Long.parseLong(line.group(1));
    }

    private static TraceParent parent(int number) {
        return new TraceParent(-number, number, number, true);
    }

    private static void put(TestNode node, String traceparent) {
        assertTrue(node.kv()
                .withInterceptors(Rpc.attach("traceparent", traceparent))
                .put(Rpc.put("key", SECRET))
                .hasHeader());
    }

    private static void putJson(TestNode node, String header, TraceParent parent) throws Exception {
        var request = TestNode.request(node.port(), "POST", "/v3/kv/put", "{\"key\":\"a2V5\",\"value\":\"czNjcmV0\"}");
        assertEquals(200, node.send(request.header(header, parent.toString())).statusCode());
    }

    private static byte[] nativePut(TraceParent parent) {
        HeapBuffer put = new HeapBuffer();
        int length = new PutRequestEncoder()
                .wrapAndApplyHeader(put, 0, new MessageHeaderEncoder())
                .putKey("key".getBytes(UTF_8), 0, 3)
                .putValue(SECRET.getBytes(UTF_8), 0, SECRET.length())
                .limit();
        return parent == null
                ? Arrays.copyOf(put.byteArray(), length)
                : TracedFrame.of(put, 0, length, parent).byteArray();
    }
}
