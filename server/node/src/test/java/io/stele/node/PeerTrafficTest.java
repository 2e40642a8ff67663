package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.consensus.Message;
import io.stele.consensus.RaftTrace;
import io.stele.node.SimCluster.Member;
import io.stele.node.peer.MessageReader;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.RaftHeartbeatDecoder;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class PeerTrafficTest {
    @Test
    void shouldDropFramesThatAreTruncatedOrInvalid() {
        try (SimCluster cluster = new SimCluster(3)) {
            SplittableRandom random = new SplittableRandom(1);
            Member follower = cluster.follower();
            cluster.garbler = frame -> {
                boolean isRaft = MessageReader.isRaft(
                        new MessageHeaderDecoder().wrap(frame, 0).templateId());
                if (random.nextInt(8) == 0) {
                    frame.wrap(frame, 0, random.nextInt(1, frame.capacity()));
                } else if (isRaft && random.nextInt(8) == 0) {
                    frame.putLong(MessageHeaderDecoder.ENCODED_LENGTH + RaftHeartbeatDecoder.termEncodingOffset(), -1);
                }
            };
            for (int i = 1; i <= 200; i++) {
                follower.put(i, "key", "value");
                cluster.rounds(3);
            }
            cluster.garbler = frame -> {};
            cluster.rounds(200);
            assertEquals("value", cluster.beside(follower, follower).getNow("key", false));
        }
    }

    @Test
    void shouldNotBlameThePeerForAFaultInRaft() {
        try (SimCluster cluster = new SimCluster(3)) {
            IllegalArgumentException fault = new IllegalArgumentException("planted");
            Member follower = cluster.follower();
            follower.stop();
            cluster.trace = new RaftTrace() {
                @Override
                public void onStep(long memberId, Message message) {
                    throw fault;
                }
            };
            follower.start();
            assertSame(fault, assertThrows(IllegalArgumentException.class, () -> cluster.rounds(500)));
        }
    }
}
