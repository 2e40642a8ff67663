package io.stele.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A heavy client beside a light one, in simulated time. */
class FairShareTest {
    private static final int FLOOD = 1000;

    /** A segment holds a cycle's writes, as in production, so that the WAL does not pace the flood. */
    private SimCluster cluster =
            new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.walSegmentBytes = 1024 * 1024);

    private Member leader = cluster.leader();

    /** JUnit keeps the instance of a parameterized test, and two clusters nearly fill the heap. */
    @AfterEach
    void releaseCluster() {
        cluster.close();
        cluster = null;
        leader = null;
    }

    private static SimClient connect(Member member, String host) {
        return member.connect().caller(new Caller("", "", host + ":1", false));
    }

    private static void send(SimClient client, Request request) {
        DirectBuffer frame = AuthRequests.of(request);
        client.send(frame, 0, frame.capacity());
    }

    private DirectBuffer next(SimClient client) {
        UnsafeBuffer reply = cluster.next(client);
        assertNull(AuthRequests.error(reply));
        return reply;
    }

    private long revision(SimClient client) {
        return new PutReplyDecoder()
                .wrapAndApplyHeader(next(client), 0, new MessageHeaderDecoder())
                .revision();
    }

    /** Returns how many of the flood were applied before the put that was sent after them all. */
    private long putAfterFlood(SimClient heavy, SimClient light) {
        send(light, Request.put("light", "1"));
        long before = revision(light);
        for (int i = 0; i < FLOOD; i++) {
            send(heavy, Request.put("heavy", "v".repeat(4000) + i));
        }
        cluster.rounds(3);
        send(light, Request.put("light", "2"));
        long overtaken = revision(light) - before - 1;
        long previous = 0;
        for (int i = 0; i < FLOOD; i++) {
            long revision = revision(heavy);
            assertTrue(revision > previous);
            previous = revision;
        }
        assertTrue(leader.getNow("heavy", false).endsWith("v" + (FLOOD - 1)), "the writes keep their order");
        return overtaken;
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "false, false"})
    @Tag("slow")
    void shouldLetALightClientOvertakeAHeavyOne(boolean isHeavyAtLeader, boolean isLightAtLeader) {
        SimClient heavy = connect(isHeavyAtLeader ? leader : cluster.follower(), "10.0.0.1");
        SimClient light = connect(isLightAtLeader ? leader : cluster.follower(), "10.0.0.2");
        leader.updateNs = 100_000;
        putAfterFlood(heavy, light);
        long ahead = putAfterFlood(heavy, light);
        assertTrue(ahead < FLOOD / 4, ahead + " writes were ahead");
    }

    @Test
    void shouldNotSlowAClientThatIsAlone() {
        SimClient heavy = connect(leader, "10.0.0.1");
        SimClient sameHost = connect(leader, "10.0.0.1");
        assertEquals(FLOOD, putAfterFlood(heavy, sameHost));
    }
}
