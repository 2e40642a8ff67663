package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Test;

/** The link to a follower takes no appends for a while, but heartbeats still pass. */
final class FullLinkTest implements SimPeerFaults {
    private static final long SECOND_NS = 1_000_000_000L;

    private long followerId;
    private boolean isFull;
    private int frameCount;

    @Override
    public boolean isBackPressured(long from, long to, StreamKind streamKind) {
        return isFull && to == followerId && streamKind == StreamKind.BULK;
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        if (to == followerId && streamKind == StreamKind.BULK) {
            frameCount++;
        }
        return 0;
    }

    @Test
    void shouldQueueNoMoreAppendsTheLongerTheLinkIsFull() {
        try (SimCluster cluster = new SimCluster(3, this)) {
            followerId = cluster.follower().id();
            assertEquals("ok", cluster.leader().putNow("key", "first"));
            int afterOneSecond = framesAfter(cluster, 1_000);
            assertTrue(afterOneSecond > 0);
            int afterThreeSeconds = framesAfter(cluster, 3_000);
            assertTrue(afterThreeSeconds <= afterOneSecond, afterThreeSeconds + " frames after " + afterOneSecond);
        }
    }

    private int framesAfter(SimCluster cluster, int fullMs) {
        long beginNs = (cluster.nowNs / SECOND_NS + 2) * SECOND_NS;
        cluster.until("the same moment between two heartbeats", () -> cluster.nowNs >= beginNs);
        isFull = true;
        assertEquals("ok", cluster.leader().putNow("key", "after " + fullMs));
        cluster.rounds(fullMs);
        frameCount = 0;
        isFull = false;
        cluster.rounds(10);
        assertEquals("after " + fullMs, cluster.follower().getNow("key", true));
        return frameCount;
    }
}
