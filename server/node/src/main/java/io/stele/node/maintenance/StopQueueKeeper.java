package io.stele.node.maintenance;

import io.stele.machine.cluster.StopQueue.Entry;
import io.stele.machine.request.RequestType;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.StopQueueRequestEncoder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Keeps this member's entry in the replicated stop queue while it wants to stop, and removes its other entries. So the
 * entry of a member that has stopped stays until that member is back and reaches a leader.
 */
public final class StopQueueKeeper {
    /** For {@link #want}: the member does not want to stop. */
    public static final long NO_REQUEST = 0;

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final long memberId;
    private final StateView state;
    private final InternalRequests requests;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private volatile long wantedId = NO_REQUEST;
    private volatile List<Entry> applied = List.of();
    private long retryNs;

    public StopQueueKeeper(long memberId, StateView state, InternalRequests requests, long nowNs) {
        this.memberId = memberId;
        this.state = state;
        this.requests = requests;
        retryNs = nowNs;
    }

    /** Any thread. An ID must not be used again once another has replaced it. */
    public void want(long requestId) {
        wantedId = requestId;
    }

    /** The queue as of the last tick; null while the cluster's feature level has none. Any thread. */
    public List<Entry> entries() {
        return applied;
    }

    public void onTick(long nowNs) {
        if (state.machine().featureLevel() < RequestType.STOP_QUEUE.featureLevel()) {
            applied = null;
            return;
        }
        List<Entry> entries = state.machine().members().stopQueue();
        applied = entries;
        long requestId = wantedId;
        if ((entries.isEmpty() && requestId == NO_REQUEST) || nowNs - retryNs < 0) {
            return;
        }
        for (Entry entry : entries) {
            if (entry.memberId() == memberId && entry.requestId() != requestId) {
                submit(entry.requestId(), false, nowNs);
            }
        }
        if (requestId != NO_REQUEST && !entries.contains(new Entry(memberId, requestId))) {
            submit(requestId, true, nowNs);
        }
    }

    private void submit(long requestId, boolean joins, long nowNs) {
        retryNs = nowNs + RETRY_NS;
        StopQueueRequestEncoder request = new StopQueueRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .memberId(memberId)
                .requestId(requestId)
                .joins((short) (joins ? 1 : 0));
        requests.submit(buffer, request.limit());
    }
}
