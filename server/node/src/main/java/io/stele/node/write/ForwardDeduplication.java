package io.stele.node.write;

import java.util.ArrayDeque;

/**
 * Records which requests one member has forwarded here, so that a duplicated frame has no effect. The peer link does
 * not rule out duplicates.
 *
 * <pre>
 *     ids:   ... forgotten: refused | ......... WINDOW ids, a bit each ......... | not seen yet: taken
 *                                                                       newest ^
 * </pre>
 *
 * <p>A member's request IDs ascend, and it has fewer requests in flight than the window holds. An ID below the window
 * is therefore a duplicate, or so late that its sender has abandoned it.
 *
 * <p>Each of a member's recent boot IDs has its own window, because frames from before a restart may still arrive.
 */
final class ForwardDeduplication {
    /** More than the shortest requests that fit twice into {@link ForwardedRequests#BYTES_MAX}. */
    static final int WINDOW = 64 * 1024;

    static final int BOOTS_MAX = 8;

    private static final int MASK = WINDOW - 1;

    private static final class Boot {
        private final long bootId;
        private final long[] seen = new long[WINDOW / Long.SIZE];
        private long newest;

        Boot(long bootId) {
            this.bootId = bootId;
        }

        boolean isFirst(long requestId) {
            if (requestId <= newest - WINDOW || requestId <= 0) {
                return false;
            }
            if (requestId > newest) {
                forget(requestId);
                newest = requestId;
            }
            int word = (int) (requestId & MASK) / Long.SIZE;
            long bit = 1L << requestId;
            boolean isFirst = (seen[word] & bit) == 0;
            seen[word] |= bit;
            return isFirst;
        }

        /** Clears the bits between the newest ID and this one, which belonged to IDs one window earlier. */
        private void forget(long upTo) {
            long from = Math.max(newest, upTo - WINDOW);
            for (long id = from + 1; id <= upTo; id++) {
                seen[(int) (id & MASK) / Long.SIZE] &= ~(1L << id);
            }
        }
    }

    private final ArrayDeque<Boot> earlier = new ArrayDeque<>();
    private Boot latest = new Boot(0);

    /** Whether this request has not been seen before; from now on it has. */
    boolean isFirst(long senderBootId, long requestId) {
        if (senderBootId != latest.bootId) {
            earlier.addFirst(latest);
            latest = boot(senderBootId);
        }
        return latest.isFirst(requestId);
    }

    private Boot boot(long bootId) {
        for (Boot boot : earlier) {
            if (boot.bootId == bootId) {
                earlier.remove(boot);
                return boot;
            }
        }
        if (earlier.size() == BOOTS_MAX) {
            earlier.removeLast();
        }
        return new Boot(bootId);
    }
}
