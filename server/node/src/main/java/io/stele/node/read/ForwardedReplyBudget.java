package io.stele.node.read;

import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes of replies that a leader sends its followers whole, although it could send their outlines.
 *
 * <p>A follower passes a whole reply on at once, even while it catches up. But it cannot defer one, so it has to close
 * a connection on which too many wait, and the leader does not see how fast that connection is read.
 */
public final class ForwardedReplyBudget {
    /** Several seconds' worth fit into a connection's queue. */
    public static final int BYTES_PER_SECOND = 4 * 1024 * 1024;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private long secondBeganNs;
    private int usedBytes;

    ForwardedReplyBudget(long nowNs) {
        secondBeganNs = nowNs;
    }

    /** Whether a reply of this length may be sent whole. If so, it is counted. */
    boolean take(int length, long nowNs) {
        if (nowNs - secondBeganNs >= SECOND_NS) {
            secondBeganNs = nowNs;
            usedBytes = 0;
        }
        boolean fits = length <= BYTES_PER_SECOND - usedBytes;
        usedBytes += fits ? length : 0;
        return fits;
    }
}
