package io.stele.node.read;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.password;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.diagnostics.RequestTraces;
import io.stele.node.diagnostics.SpanSink;
import io.stele.node.sim.SimThread;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.DiagnosticsReplyDecoder;
import io.stele.protocol.codec.DiagnosticsRequestDecoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MetricsReplyDecoder;
import io.stele.protocol.codec.MetricsRequestDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import io.stele.transport.tracing.RequestSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hits of a simulated member's I/O thread cost its node nothing, and count as if the node had answered them. */
class HitCounterTest {
    private static final Caller ROOT = new Caller("", "root", "admin:1", false);
    private static final DirectBuffer GET = AuthRequests.of(Request.get("a/k"));

    private final List<RequestSpan> spans = new ArrayList<>();
    private final SpanSink sink = new SpanSink() {
        @Override
        public void offer(Supplier<RequestSpan> request) {
            spans.add(request.get());
        }

        @Override
        public long exportedCount() {
            return spans.size();
        }

        @Override
        public long droppedCount() {
            return 0;
        }
    };

    @AutoClose
    private final SimCluster cluster =
            new SimCluster(1, SimPeerFaults.FAIR, 0, each -> each.traces = new RequestTraces(sink, 0, 1));

    private final Member member = cluster.leader();

    @BeforeEach
    void fill() {
        admin(AuthRequests.of(Request.put("a/k", "v")), AuthRequests.of(Request.put("b/k", "w".repeat(100))));
        cluster.rounds(20);
    }

    @Test
    void shouldLeaveTheNodeAsleepUntilItsNextTick() {
        SimClient client = warm(ROOT);
        long before = hits();
        cluster.until("a sleep", () -> member.host.step(SimThread.NODE) == 0);
        long sleepNs = member.node.nodeAgent().sleepNs();

        for (int i = 0; i < 10_000; i++) {
            assertNotNull(hit(client, GET));
        }

        assertEquals(0, member.host.step(SimThread.NODE));
        assertEquals(sleepNs, member.node.nodeAgent().sleepNs());
        assertEquals(before, member.node.counters().ioThreadReadCount());
        cluster.rounds(10);
        assertEquals(before + 10_000, member.node.counters().ioThreadReadCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldReportEveryReadThatAClientHasSeen(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (String user : List.of("root", "u0", "u1", "u2")) {
            admin(password(AuthChange.USER_ADD, user, "secret"), change(AuthChange.USER_GRANT, user, "root"));
        }
        admin(change(AuthChange.ENABLE, "", ""));
        Map<String, Long> expected = usage();
        long hitsBefore = hits();

        for (int step = 0; step < 600; step++) {
            String user = "u" + random.nextInt(step <= 300 ? 3 : 2);
            String host = "host" + random.nextInt(3);
            String prefix = random.nextBoolean() ? "a/" : "b/";
            boolean isTxn = random.nextInt(4) == 0;
            Request.Range get = Request.get(prefix + "k");
            DirectBuffer request = AuthRequests.of(isTxn ? Request.txn(get, Request.get("a/k")) : get);
            SimClient client = member.connect().caller(new Caller("", user, host + ":1", false));
            byte[] reply = hit(client, request);
            int bytes =
                    request.capacity() + (reply == null ? cluster.next(client).capacity() : reply.length);
            client.cut();
            for (String name : List.of("\"" + user + "\"", host, "\"" + prefix + "\"")) {
                expected.merge(name + " requests", 1L, Long::sum);
                expected.merge(name + " bytes", (long) bytes, Long::sum);
            }
            expected.merge(isTxn ? "Txn" : "Range", 1L, Long::sum);
            if (step == 300) {
                admin(change(AuthChange.USER_DELETE, "u2", ""));
            }
            cluster.rounds(random.nextInt(10) == 0 ? random.nextInt(40) : 0);
            if (step % 100 == 99) {
                assertEquals(expected, usage(), "step " + step);
            }
        }
        assertTrue(hits() - hitsBefore > 500, "most reads are hits");
    }

    @Test
    void shouldAnswerALightReaderBeforeAGreedyOne() {
        SimClient greedy = warm(new Caller("", "", "greedy:1", false));
        SimClient light = warm(new Caller("", "", "light:1", false));
        for (int round = 0; round < 150; round++) {
            for (int i = 0; i < 40; i++) {
                assertNotNull(hit(greedy, GET));
            }
            cluster.round();
        }

        member.lookupNs = 100_000;
        for (int i = 0; i < 100; i++) {
            greedy.send(GET, 0, GET.capacity());
        }
        assertNotNull(hit(light, GET), "the first turn has the light reader's reply");
        int answeredCount = 0;
        while (greedy.receive() != null) {
            answeredCount++;
        }
        assertTrue(answeredCount < 100, "the turn is too short for the greedy reader's requests");
    }

    @Test
    void shouldHandOverOnlySlowAndTracedReads() {
        SimClient client = warm(ROOT);
        TraceParent parent = new TraceParent(1, 2, 3, true);
        assertNotNull(hit(client, GET));
        assertNotNull(hit(client.caller(ROOT.withTrace(new TraceParent(1, 2, 4, false))), GET));
        assertNotNull(hit(client.caller(ROOT.withTrace(parent)), GET));
        member.lookupNs = 400_000_000;
        assertNotNull(hit(client.caller(ROOT), GET));
        member.lookupNs = 0;

        assertEquals(1, metric("stele_slow_requests_total"));
        assertEquals(List.of(parent), spans.stream().map(RequestSpan::parent).toList());
        assertEquals("\"a/k\"", spans.get(0).key());
    }

    @Test
    void shouldPassReadsToTheNodeRatherThanDropTheirTraces() {
        SimClient client = warm(ROOT).caller(ROOT.withTrace(new TraceParent(1, 2, 3, true)));
        int keptCount = 0;
        while (hit(client, GET) != null) {
            assertTrue(++keptCount < 10_000, "the memory for single reads is bounded");
        }

        assertNull(AuthRequests.error(cluster.next(client)));
        assertEquals(keptCount + 1, spans.size());
        assertNotNull(hit(client, GET));
    }

    @Test
    void shouldAnswerWithoutAReadIndexOnlyAsTheSoleVoter() {
        SimClient client = warm(ROOT);

        assertEquals("ok", member.change(MemberOperation.ADD, 0, "http://second:2380"));

        DirectBuffer local = AuthRequests.of(new Request.Range("a/k", "", 0, 0, 0, 0, 0, 0, 0, 0, false, false, true));
        assertNull(AuthRequests.error(cluster.next(send(client, local))));
        assertNotNull(hit(client, local));
        assertNull(hit(client, GET));
    }

    /** Requests and bytes by user, address and prefix, and requests by type. The administrator is left out. */
    private Map<String, Long> usage() {
        Map<String, Long> usage = new TreeMap<>();
        DirectBuffer reply = ask(
                AuthRequests.message(DiagnosticsRequestDecoder.TEMPLATE_ID, DiagnosticsRequestDecoder.BLOCK_LENGTH));
        JsonObject top = JsonParser.parseString(new DiagnosticsReplyDecoder()
                        .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                        .json())
                .getAsJsonObject()
                .getAsJsonObject("top");
        for (String table : List.of("users", "addresses", "prefixes")) {
            for (JsonElement element : top.getAsJsonArray(table)) {
                JsonObject row = element.getAsJsonObject();
                String name = row.get("name").getAsString();
                if (!name.equals("admin") && !name.equals("\"root\"")) {
                    usage.put(name + " requests", row.get("requests").getAsLong());
                    usage.put(name + " bytes", row.get("bytes").getAsLong());
                }
            }
        }
        for (String type : List.of("Range", "Txn")) {
            long count = metric("stele_requests_total{result=\"OK\",type=\"" + type + "\"}");
            assertEquals(
                    count,
                    metric("etcd_server_request_duration_seconds_count{success=\"true\",type=\"" + type + "\"}"));
            usage.put(type, count);
        }
        return usage;
    }

    private long hits() {
        return metric("stele_io_thread_reads_total");
    }

    /** 0 if there is no such sample yet. */
    private long metric(String sample) {
        DirectBuffer reply =
                ask(AuthRequests.message(MetricsRequestDecoder.TEMPLATE_ID, MetricsRequestDecoder.BLOCK_LENGTH));
        return new MetricsReplyDecoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                .page()
                .lines()
                .filter(line -> line.startsWith(sample + " "))
                .mapToLong(line -> Long.parseLong(line.substring(sample.length() + 1)))
                .sum();
    }

    /** Returns a client whose next get is a hit. */
    private SimClient warm(Caller caller) {
        SimClient client = member.connect().caller(caller);
        for (int i = 0; hit(client, GET) == null; i++) {
            assertTrue(i < 10, "no get is a hit");
            assertNull(AuthRequests.error(cluster.next(client)));
        }
        return client;
    }

    /** The I/O thread's reply, or null. */
    private byte[] hit(SimClient client, DirectBuffer request) {
        send(client, request);
        member.host.runIoThread();
        return client.receive();
    }

    private void admin(DirectBuffer... requests) {
        for (DirectBuffer request : requests) {
            ask(request);
        }
    }

    private DirectBuffer ask(DirectBuffer request) {
        UnsafeBuffer reply = cluster.next(send(member.connect().caller(ROOT), request));
        assertNull(AuthRequests.error(reply));
        return reply;
    }

    private static SimClient send(SimClient client, DirectBuffer request) {
        client.send(request, 0, request.capacity());
        return client;
    }
}
