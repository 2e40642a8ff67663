package io.stele.node.write;

import io.stele.machine.request.QuotaCost;
import io.stele.machine.request.RequestType;
import io.stele.node.state.StateView;
import io.stele.protocol.MessageSequence;
import org.agrona.DirectBuffer;

/**
 * Enforces {@code --quota-backend-bytes} on live data and history. It measures the pages in use, not the file, which
 * may be longer and shrinks by itself after compaction.
 *
 * <p>A request that would exceed the quota, at its {@link QuotaCost}, is rejected before it is proposed; requests
 * already in flight may exceed it slightly. Either case raises an alarm, see {@code AlarmKeeper}.
 *
 * <p>The pages in use include compacted versions that the sweep has not reached, for example because a reader holds
 * them. An excess is then in doubt: writes continue, readers give way, and the guard decides when the sweep has passed
 * the compaction that was the latest at that time. So further compactions cannot postpone the decision.
 */
public final class QuotaGuard {
    private static final long NO_DOUBT = 0;

    private final StateView state;
    private final long quotaBytes;
    private final MessageSequence parts = new MessageSequence();
    private boolean wasExceeded;
    private long checkedRevision;

    /** The compaction whose sweep decides about an excess. */
    private long doubtedRevision = NO_DOUBT;

    /** What has been written since the doubt began. It may be compacted and not swept, so it does not count yet. */
    private long grownBytes;

    private long lastUsedBytes;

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
        if (left > QuotaCost.bytesMax(length)) {
            return false;
        }
        long cost = cost(request, offset, length);
        boolean refused = cost > 0 && cost > left && confirmsExcess();
        wasExceeded |= refused;
        return refused;
    }

    /** Whether the data exceeded the quota, or a request was refused, since the previous call. */
    public boolean pollExceeded() {
        boolean exceeded = wasExceeded;
        wasExceeded = false;
        if (quotaBytes > 0 && state.machine().revision() != checkedRevision) {
            checkedRevision = state.machine().revision();
            exceeded |= state.spaceUsed() > quotaBytes && confirmsExcess();
        }
        return (doubtedRevision != NO_DOUBT && resolvesAsExcess()) || exceeded;
    }

    /** Whether the quota needs the space of compacted versions. */
    boolean needsSweep() {
        return doubtedRevision != NO_DOUBT || (quotaBytes > 0 && state.spaceUsed() > quotaBytes);
    }

    /** Whether the pages in use hold no compacted versions. If they may, the excess is in doubt from now on. */
    private boolean confirmsExcess() {
        long compactRevision = state.machine().compactRevision();
        if (state.machine().hasSwept(compactRevision)) {
            return true;
        }
        if (doubtedRevision == NO_DOUBT) {
            doubtedRevision = compactRevision;
            grownBytes = 0;
            lastUsedBytes = state.spaceUsed();
        }
        return false;
    }

    private boolean resolvesAsExcess() {
        long usedBytes = state.spaceUsed();
        grownBytes += Math.max(0, usedBytes - lastUsedBytes);
        lastUsedBytes = usedBytes;
        if (!state.machine().hasSwept(doubtedRevision)) {
            return false;
        }
        doubtedRevision = NO_DOUBT;
        return usedBytes - grownBytes > quotaBytes || (usedBytes > quotaBytes && confirmsExcess());
    }

    /** A request's cost. Both branches of a transaction count, whereas etcd takes the more expensive one. */
    private long cost(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        long cost = 0;
        while (parts.next()) {
            RequestType type = RequestType.of(parts.templateId()); // null for a comparison
            cost += type == null ? 0 : type.quotaCost().bytes(parts);
        }
        return cost;
    }
}
