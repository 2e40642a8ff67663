package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.node.SimCluster.Member;
import io.stele.node.queue.Envelope;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Test;

/** A write with an unknown outcome is never reported as refused. */
final class UnknownOutcomeTest {
    /** A network in which one member can send but not receive. */
    private static final class OneWayPartition implements SimPeerFaults {
        private long isolatedId;

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return to == isolatedId ? -1 : 0;
        }
    }

    @Test
    void shouldDistinguishARefusalFromAnUnknownOutcome() {
        ReplyEncoder reply = new ReplyEncoder();
        reply.error(ApiError.TIMEOUT_LEADER_LOST, 1, 1);
        assertFalse(isRefusal(reply));
        reply.error(ApiError.LEADER_CHANGED, 1, 1);
        assertTrue(isRefusal(reply));
    }

    private static boolean isRefusal(ReplyEncoder reply) {
        return new ErrorReplyDecoder()
                .wrapAndApplyHeader(reply.buffer(), 0, new MessageHeaderDecoder())
                .flags()
                .notApplied();
    }

    @Test
    void shouldReplyInTimeWhileTheOnlyDiskHangs() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            assertEquals("ok", member.putNow("a", "1"));
            member.fsyncNs = 2 * Envelope.TIMEOUT_NS;
            assertEquals("ok", member.putNow("a", "2"));
            long beganNs = cluster.nowNs;
            assertEquals(ApiError.TIMEOUT.text(), member.putNow("a", "3"));
            assertTrue(cluster.nowNs - beganNs < member.fsyncNs);
            assertEquals("2", member.getNow("a", true));
            long revision = member.machine().revision();
            cluster.until("the disk works again", () -> member.machine().revision() > revision);
            assertEquals("3", member.getNow("a", true));
        }
    }

    @Test
    void shouldNotReportAWriteThatASnapshotMayContainAsRefused() {
        OneWayPartition network = new OneWayPartition();
        try (SimCluster cluster = new SimCluster(3, network)) {
            Member partition = cluster.leader();
            assertEquals("ok", partition.putNow("a", "1"));
            network.isolatedId = partition.id();
            partition.put(1, "a", "2"); // reaches the other members, which continue without its sender
            cluster.until("the member is not the leader", () -> !partition.isLeader());
            Member next = cluster.leader();
            assertEquals("2", next.getNow("a", false));
            long before = next.node.log().lastIndex();
            for (int i = 0; next.node.log().firstIndex() <= before; i++) {
                next.putNow("k" + i % 20, "x".repeat(20_000));
            }
            assertEquals(null, partition.receive());
            network.isolatedId = 0;
            cluster.until("installed", () -> partition.machine().installedIndex() > 0);
            assertEquals(ApiError.TIMEOUT_LEADER_LOST.text(), partition.answer());
        }
    }
}
