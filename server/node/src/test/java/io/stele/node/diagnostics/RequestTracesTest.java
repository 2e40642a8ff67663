package io.stele.node.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.TraceParent;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.tracing.RequestSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Traces requests through three members in simulated time. */
final class RequestTracesTest {
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final TraceParent PARENT = new TraceParent(1, 2, 3, true);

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
    private final SimCluster cluster = new SimCluster(
            3,
            SimPeerFaults.FAIR,
            0,
            member -> member.traces = new RequestTraces(sink, 250_000, member.name.hashCode()));
    private final Member leader = cluster.leader();
    private final Member follower = cluster.follower();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldShowTheLeadersSlowFsyncUnderTheFollowersSpan() {
        cluster.rounds(300);
        follower.callAs(Caller.ANONYMOUS.withTrace(PARENT));
        leader.pauseFsync(DELAY_NS);
        assertEquals("ok", follower.putNow("key", "secret"));

        assertEquals(2, spans.size());
        RequestSpan onLeader = spans.get(0);
        RequestSpan onFollower = spans.get(1);
        assertEquals(PARENT, onFollower.parent());
        assertEquals(onFollower.id(), onLeader.parent());
        assertEquals(PARENT.traceIdHex(), onLeader.id().traceIdHex());
        assertEquals(List.of("fsync"), slowStages(onLeader));
        assertEquals(List.of("replication"), slowStages(onFollower));
        assertEquals("\"key\"", onLeader.key());
        assertFalse(spans.toString().contains("secret"));
    }

    @Test
    void shouldFollowTheCallerAndSampleOtherRequestsAtTheRate() {
        SplittableRandom random = new SplittableRandom(1);
        int rootCount = 0;
        for (int i = 1; i <= 800; i++) {
            TraceParent parent = i % 2 == 0 ? null : new TraceParent(1, i, i, random.nextBoolean());
            Member member = random.nextBoolean() ? leader : follower;
            member.callAs(Caller.ANONYMOUS.withTrace(parent));
            spans.clear();
            assertEquals("ok", member.putNow("key", "value"));

            assertTrue(parent == null || parent.isSampled() != spans.isEmpty(), "request " + i);
            if (!spans.isEmpty()) {
                assertEquals(member == leader ? 1 : 2, spans.size(), "request " + i);
                assertEquals(parent, spans.get(spans.size() - 1).parent(), "request " + i);
                rootCount += parent == null ? 1 : 0;
            }
        }
        assertEquals(100, rootCount, 30);
    }

    @Test
    void shouldForwardToALeaderThatDoesNotTrace() {
        try (SimCluster mixed = new SimCluster(3)) {
            Member traced = mixed.follower();
            traced.traces = new RequestTraces(sink, 1_000_000, 1);
            traced.restart();
            mixed.untilReady(traced);

            assertEquals("ok", traced.putNow("key", "value"));
            assertFalse(traced.isLeader());
            assertEquals(1, spans.size());
        }
    }

    private static List<String> slowStages(RequestSpan span) {
        return span.stages().stream()
                .filter(stage -> stage.durationNs() > DELAY_NS / 2)
                .map(RequestSpan.StageTime::name)
                .toList();
    }
}
