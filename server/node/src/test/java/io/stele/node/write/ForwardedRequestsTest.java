package io.stele.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.queue.Envelope;
import io.stele.node.read.ForwardedReplyBudget;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Followers forward their clients' requests over a network that repeats, delays and drops frames. */
final class ForwardedRequestsTest {
    private static final int WRITES = 50;

    @Test
    void shouldApplyARepeatedRequestOnce() {
        SimPeerFaults echo = new SimPeerFaults() {
            @Override
            public boolean repeats(long from, long to, StreamKind streamKind, int length) {
                return streamKind == StreamKind.BULK;
            }
        };
        checkEachWriteIsOneRevision(echo);
    }

    @Test
    void shouldApplyARequestOnceWhenItsDuplicateArrivesLate() {
        Random random = new Random(11);
        SimPeerFaults late = new SimPeerFaults() {
            @Override
            public boolean repeats(long from, long to, StreamKind streamKind, int length) {
                return streamKind == StreamKind.BULK && random.nextInt(3) == 0;
            }

            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return streamKind == StreamKind.BULK ? random.nextInt(30_000_000) : 0;
            }
        };
        checkEachWriteIsOneRevision(late);
    }

    @Test
    void shouldKeepWaitingForALeaderThatReturnsInTheSameTerm() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "1"));
            cluster.beside(leader, follower).kill();
            leader.pausedUntilNs = cluster.nowNs + 500_000_000L;
            follower.put(1, "key", "2");
            cluster.until("the leader is missed", () -> follower.node.raft().leaderId() == 0);
            assertEquals("ok", follower.answer());
        }
    }

    @Test
    void shouldKeepAReplyWhileTheForwardingMemberIsDisconnected() {
        Outage outage = new Outage();
        try (SimCluster cluster = new SimCluster(3, outage)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "1"));
            long before = leader.machine().revision();
            outage.receiver = follower.id();
            follower.put(1, "key", "2");
            cluster.until("the put is applied", () -> leader.machine().revision() > before);
            outage.receiver = 0;
            assertEquals("ok", follower.answer());
            assertEquals(before + 1, leader.machine().revision());
        }
    }

    @Test
    void shouldWaitForTheLateReplyOfALeaderThatHasHandedOver() {
        SlowRoute slow = new SlowRoute();
        try (SimCluster cluster = new SimCluster(3, slow)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "1"));
            slow.sender = leader.id();
            slow.receiver = follower.id();
            follower.put(1, "key", "2");
            assertEquals(
                    "ok", leader.moveLeader(cluster.beside(leader, follower).id()));
            assertEquals("ok", follower.answer());
        }
    }

    @Test
    void shouldNotWaitForALeaderThatWasReplacedForItsSilence() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "1"));
            long beforeNs = cluster.nowNs;
            leader.pausedUntilNs = beforeNs + Envelope.TIMEOUT_NS;
            assertEquals(
                    "etcdserver: request timed out, possibly due to previous leader failure",
                    follower.putNow("key", "2"));
            assertTrue(cluster.nowNs - beforeNs < SlowRoute.DELAY_NS);
        }
    }

    /** Entries and replies from one member to another take several election timeouts. */
    private static final class SlowRoute implements SimPeerFaults {
        private static final long DELAY_NS = 750_000_000L;

        private long sender;
        private long receiver;

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return from == sender && to == receiver && streamKind == StreamKind.BULK ? DELAY_NS : 0;
        }
    }

    @Test
    void shouldShareAFullStreamBetweenRepliesAndEntries() {
        for (long seed = 0; seed < 5; seed++) {
            Random random = new Random(seed);
            NarrowStream stream = new NarrowStream();
            try (SimCluster cluster = new SimCluster(3, stream)) {
                Member leader = cluster.leader();
                Member follower = cluster.follower();
                assertEquals("ok", follower.putNow("key", "0"));
                stream.receiver = follower.id();
                long before = follower.machine().revision();
                int replyCount = 0;
                for (int turn = 0; turn < 40; turn++) {
                    for (int i = 2 + random.nextInt(3); i > 0; i--) {
                        follower.put(10 * turn + i, "key", "forwarded");
                        assertEquals("ok", leader.putNow("key", "local"));
                    }
                    stream.frameCount = 1;
                    cluster.rounds(1 + random.nextInt(3));
                    replyCount += "ok".equals(follower.receive()) ? 1 : 0;
                }
                assertTrue(replyCount >= 15, replyCount + " replies, seed " + seed);
                assertTrue(follower.machine().revision() >= before + 5, "entries were held back, seed " + seed);
            }
        }
    }

    /** Whole replies would reach the follower faster than its clients read them, and close their connection. */
    @Test
    @Tag("slow")
    void shouldSendOutlinesOnceABurstOfRepliesHasUsedItsBudget() {
        long bytes = bytesSentForTwoBudgetsOfReplies();

        assertTrue(bytes < ForwardedReplyBudget.BYTES_PER_SECOND * 1.1, bytes + " bytes");
    }

    private static long bytesSentForTwoBudgetsOfReplies() {
        String value = "v".repeat(20_000);
        int count = 2 * ForwardedReplyBudget.BYTES_PER_SECOND / value.length();
        NarrowStream stream = new NarrowStream();
        try (SimCluster cluster = new SimCluster(3, stream, 0, member -> {})) {
            Member follower = cluster.follower();
            for (int i = 0; i < count; i++) {
                assertEquals("ok", follower.putNow("key" + i, value + i));
            }
            cluster.untilCaughtUp(follower, cluster.leader());
            stream.receiver = follower.id();
            stream.frameCount = Integer.MAX_VALUE;
            long beginNs = cluster.nowNs + 1_000_000_000L;
            cluster.until("the budget is new", () -> cluster.nowNs >= beginNs);
            RequestCodec requests = new RequestCodec();
            for (int i = 0; i < count; i++) {
                follower.send(requests.buffer(), requests.encode(replace("key" + i), 1000 + i));
            }

            Set<String> keys = new HashSet<>();
            for (int i = 0; i < count; i++) {
                Reply.Pair pair = ((Reply.Put) follower.awaitReply()).previous();
                assertEquals(value + pair.key().substring("key".length()), pair.value());
                keys.add(pair.key());
            }
            assertEquals(count, keys.size());
            return stream.sentBytes;
        }
    }

    @Test
    void shouldAnswerWithAPreviousValueThatTheFollowerDoesNotHaveYet() {
        String value = "v".repeat(20_000);
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "0"));
            follower.pauseFsync(2 * Envelope.TIMEOUT_NS);
            for (int i = 0; i < 20; i++) { // more than its WAL takes without an fsync
                assertEquals("ok", leader.putNow("key", value));
            }

            Reply.Put reply = (Reply.Put) follower.ask(replace("key"));

            assertEquals(value, reply.previous().value());
            assertTrue(follower.machine().revision() < reply.revision() - 1);
        }
    }

    private static Request replace(String key) {
        return new Request.Put(key, "new", 0, true, false, false);
    }

    /** The bulk stream to one member takes only so many more frames. */
    private static final class NarrowStream implements SimPeerFaults {
        private long receiver;
        private int frameCount;
        private long sentBytes;

        @Override
        public boolean isBackPressured(long from, long to, StreamKind streamKind) {
            return to == receiver && streamKind == StreamKind.BULK && frameCount == 0;
        }

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            frameCount -= to == receiver && streamKind == StreamKind.BULK ? 1 : 0;
            sentBytes += to == receiver && streamKind == StreamKind.BULK ? length : 0;
            return 0;
        }
    }

    /** The streams to one member are disconnected. */
    private static final class Outage implements SimPeerFaults {
        private long receiver;

        @Override
        public boolean isConnected(long from, long to) {
            return to != receiver;
        }
    }

    @Test
    void shouldNotForwardOnStreamsThatALongPauseHasEnded() {
        AtomicBoolean areStreamsEnded = new AtomicBoolean();
        SimPeerFaults faults = new SimPeerFaults() {
            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return areStreamsEnded.get() ? -1 : 0;
            }
        };
        try (SimCluster cluster = new SimCluster(3, faults)) {
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("key", "1"));
            long resumeNs = cluster.nowNs + 9_000_000_000L;
            follower.pausedUntilNs = resumeNs;
            cluster.until("the pause is almost over", () -> cluster.nowNs >= resumeNs - 20_000_000L);
            follower.put(1, "key", "2");
            areStreamsEnded.set(true);
            cluster.until("the streams are new", () -> cluster.nowNs >= resumeNs + 100_000_000L);
            areStreamsEnded.set(false);
            assertEquals("ok", follower.answer());
        }
    }

    private static void checkEachWriteIsOneRevision(SimPeerFaults networkFaults) {
        try (SimCluster cluster = new SimCluster(3, networkFaults)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            long before = leader.machine().revision();
            for (int i = 0; i < WRITES; i++) {
                assertEquals("ok", follower.putNow("key", "value " + i));
            }
            cluster.rounds(100);
            assertEquals(WRITES, leader.machine().revision() - before);
        }
    }

    @Test
    void shouldQueueWritesInOrderWhileTheLinkToTheLeaderIsBackPressured() {
        BackPressure backPressure = new BackPressure();
        try (SimCluster cluster = new SimCluster(3, backPressure)) {
            Member follower = cluster.follower();
            backPressure.isJammed = true;
            for (int i = 1; i <= 5; i++) {
                follower.put(i, "key", "value " + i);
            }
            cluster.rounds(5);
            assertEquals("none", follower.getNow("key", true), "others are served");
            backPressure.isJammed = false;
            for (int i = 1; i <= 5; i++) {
                assertEquals("ok", follower.answer());
            }
            assertEquals("value 5", follower.getNow("key", false));
        }
    }

    @Test
    @Tag("slow")
    void shouldApplyBackPressureInsteadOfRefusingWhenTheQueueIsFull() {
        BackPressure backPressure = new BackPressure();
        try (SimCluster cluster = new SimCluster(3, backPressure)) {
            Member follower = cluster.follower();
            cluster.untilReady(follower);
            backPressure.isJammed = true;
            String value = "v".repeat(50_000);
            int count = HeldRequests.BYTES_MAX / value.length() + 1;
            for (int i = 1; i <= count; i++) {
                follower.put(i, "key " + i % 10, value);
            }
            cluster.rounds(5);
            follower.put(count + 1, "key 0", value);
            follower.get(count + 2, "key", true);
            Request get = new Request.Range("key", "", 0, 0, 0, 0, 0, 0, 0, 0, false, false, true);
            SimClient other = follower.connect().caller(new Caller("", "", "10.0.0.2:1", false));
            for (Request request : List.of(Request.put("other", "v"), get)) {
                DirectBuffer frame = AuthRequests.of(request);
                other.send(frame, 0, frame.capacity());
            }
            cluster.rounds(5);
            assertNull(follower.receive(), "the connection is not read beyond its next write");
            assertNotNull(other.receive(), "the connection of another client is");
            backPressure.isJammed = false;
            int written = 0;
            for (int i = 0; i < count + 2; i++) {
                written += "ok".equals(follower.answer()) ? 1 : 0;
            }
            assertEquals(count + 1, written);
            assertNull(AuthRequests.error(cluster.next(other)));
        }
    }

    @Test
    void shouldTimeOutWritesWhileTheLinkToTheLeaderIsBackPressured() {
        BackPressure backPressure = new BackPressure();
        try (SimCluster cluster = new SimCluster(3, backPressure)) {
            Member follower = cluster.follower();
            backPressure.isJammed = true;
            long beforeNs = cluster.nowNs;
            assertEquals("etcdserver: request timed out", follower.putNow("key", "value"));
            assertTrue(cluster.nowNs - beforeNs < 2 * Envelope.TIMEOUT_NS);
            assertEquals("none", follower.getNow("key", true));
        }
    }

    /** At times only election messages and heartbeats can be sent. */
    private static final class BackPressure implements SimPeerFaults {
        private boolean isJammed;

        @Override
        public boolean isBackPressured(long from, long to, StreamKind streamKind) {
            return isJammed && streamKind == StreamKind.BULK;
        }
    }

    /** Each member waits for its own physical compaction, because a reader may delay the leader's. */
    @Test
    void shouldReplyToAPhysicalCompactionOnceTheForwardingMemberHasSwept() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            assertEquals("ok", leader.putNow("a", "1"));
            assertEquals("ok", leader.putNow("b", "1"));
            assertNotNull(openScan(leader.machine()));
            assertEquals("ok", leader.putNow("a", "2"));
            long revision = leader.machine().revision();
            assertEquals("ok", follower.sendNow(AuthRequests.of(new Request.Compact(revision, true))));
            assertTrue(follower.machine().isPhysicallyCompacted(revision));
            assertFalse(leader.machine().isPhysicallyCompacted(revision));
        }
    }

    private static SlicedRead openScan(StateMachine machine) {
        RequestCodec codec = new RequestCodec();
        int length = codec.encode(new Request.Range("\0", "\0", 0, 0, 0, 0, 0, 0, 0, 0, false, false, false), 1);
        return machine.reads().read(codec.buffer(), 0, length, 1, new ReplyEncoder());
    }

    @Test
    void shouldAcceptEachRequestOfABootOnce() {
        ForwardDeduplication deduplication = new ForwardDeduplication();
        assertTrue(deduplication.isFirst(7, 1));
        assertFalse(deduplication.isFirst(7, 1));
        assertTrue(deduplication.isFirst(7, 3));
        assertTrue(deduplication.isFirst(7, 2), "a request that was overtaken");
        assertFalse(deduplication.isFirst(7, 2));
        assertFalse(deduplication.isFirst(7, 3));
        assertTrue(deduplication.isFirst(8, 1), "another boot ID");
        assertFalse(deduplication.isFirst(8, 1));
        assertFalse(deduplication.isFirst(7, 3), "a late request of the previous boot");
        assertTrue(deduplication.isFirst(8, 2));
        assertFalse(deduplication.isFirst(8, 1));
    }

    @Test
    void shouldRejectRequestsOlderThanTheWindow() {
        ForwardDeduplication deduplication = new ForwardDeduplication();
        long far = 10L * ForwardDeduplication.WINDOW;
        assertTrue(deduplication.isFirst(7, far));
        assertFalse(deduplication.isFirst(7, far - ForwardDeduplication.WINDOW), "too old to be checked");
        assertTrue(deduplication.isFirst(7, far - ForwardDeduplication.WINDOW + 1));
        assertFalse(deduplication.isFirst(7, far - ForwardDeduplication.WINDOW + 1));
        for (long id = far + 1; id <= far + 3L * ForwardDeduplication.WINDOW; id++) {
            assertTrue(deduplication.isFirst(7, id));
            assertFalse(deduplication.isFirst(7, id));
        }
        assertFalse(deduplication.isFirst(7, far));
    }
}
