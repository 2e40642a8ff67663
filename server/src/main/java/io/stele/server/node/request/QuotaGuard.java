package io.stele.server.node.request;

import io.stele.server.node.health.AlarmKeeper;
import io.stele.server.node.state.StateView;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.IndexBuildRequestDecoder;
import io.stele.transport.codec.IndexCreateRequestDecoder;
import io.stele.transport.codec.LeaseGrantRequestDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * Enforces {@code --quota-backend-bytes} on live data and history. It measures the pages in use, not the file, which
 * may be longer and shrinks by itself after compaction.
 *
 * <p>A request that would exceed the quota, at etcd's cost for it, is rejected before it is proposed; requests already
 * in flight may exceed it slightly. Either case raises an alarm, see {@link AlarmKeeper}.
 */
public final class QuotaGuard {
    /** The cost of a pair in addition to its bytes, and of a lease, as in etcd. */
    private static final int PAIR_COST = 256;

    private static final int LEASE_COST = 64;
    /** Of an index definition, or of a slice of a build. */
    private static final int INDEX_COST = 4096;

    private final StateView state;
    private final long quotaBytes;
    private final MessageSequence parts = new MessageSequence();
    private boolean wasExceeded;
    private long checkedRevision;

    /** @param quotaBytes 0 or less for none */
    QuotaGuard(StateView state, long quotaBytes) {
        this.state = state;
        this.quotaBytes = Math.max(0, quotaBytes);
        checkedRevision = state.machine().revision();
    }

    /** 0: none. */
    public long quotaBytes() {
        return quotaBytes;
    }

    /** Whether a request would take the data beyond the quota. */
    boolean refuses(DirectBuffer request, int offset, int length) {
        if (quotaBytes == 0) {
            return false;
        }
        long left = quotaBytes - state.spaceUsed();
        if (left > (long) length * PAIR_COST) {
            return false; // no request of this length can cost that much
        }
        long cost = cost(request, offset, length);
        boolean refused = cost > 0 && cost > left;
        wasExceeded |= refused;
        return refused;
    }

    /** Whether it is, or a request would have been, beyond the quota since this was asked last. */
    public boolean pollExceeded() {
        boolean exceeded = wasExceeded;
        wasExceeded = false;
        if (quotaBytes > 0 && state.machine().revision() != checkedRevision) {
            checkedRevision = state.machine().revision();
            exceeded |= state.spaceUsed() > quotaBytes;
        }
        return exceeded;
    }

    /** A request's cost. Both branches of a transaction count, whereas etcd takes the more expensive one. */
    private long cost(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        long cost = 0;
        while (parts.next()) {
            if (parts.templateId() == PutRequestDecoder.TEMPLATE_ID) {
                cost += PAIR_COST + parts.messageLength();
            } else if (parts.templateId() == LeaseGrantRequestDecoder.TEMPLATE_ID) {
                cost += LEASE_COST;
            } else if (parts.templateId() == IndexCreateRequestDecoder.TEMPLATE_ID
                    || parts.templateId() == IndexBuildRequestDecoder.TEMPLATE_ID) {
                cost += INDEX_COST;
            }
        }
        return cost;
    }
}
