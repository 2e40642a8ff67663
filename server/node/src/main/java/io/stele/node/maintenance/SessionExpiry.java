package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.machine.SessionsView;
import io.stele.node.log.IndexAges;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SessionExpireRequestEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * On the leader, removes the deduplication sessions of clients that have left without closing them. A session expires
 * after an hour without a write, or after a minute while the table is crowded. A small table is left alone.
 *
 * <p>The leader translates the time into a log index, and passes through the IDs with one entry for each slice. The
 * apply decides which sessions are that old, so a write that precedes it in the log saves its session.
 *
 * <p>Only the time in which this member runs and has a leader counts, because no client can finish a retry otherwise.
 */
public final class SessionExpiry {
    /** The sessions in one slice, on average: IDs are spread evenly. */
    private static final int SLICE_SESSIONS = 512;

    private static final int UNCROWDED_IDLE_FACTOR = 60;

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final long gapNsMax;
    private final IndexAges crowded;
    private final IndexAges uncrowded;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    private long tickedNs;
    private long servedNs;

    /** The first ID of the next slice; 0 between two passes. */
    private long nextId;

    /** The log index up to which the last pass had all sessions expire. */
    private long passedIndex;

    private long proposedTerm;
    private long proposedIndex;

    /** @param gapNsMax a longer time between two ticks is a pause of the process */
    public SessionExpiry(RaftStatus raft, StateView state, InternalRequests requests, long gapNsMax, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.gapNsMax = gapNsMax;
        long idleNs = TimeUnit.MILLISECONDS.toNanos(state.machine().sessions().idleMs());
        crowded = new IndexAges(idleNs);
        uncrowded = new IndexAges(UNCROWDED_IDLE_FACTOR * idleNs);
        tickedNs = nowNs;
    }

    public int onTick(long nowNs) {
        servedNs += raft.isLed() ? Math.min(nowNs - tickedNs, gapNsMax) : 0;
        tickedNs = nowNs;
        long appliedIndex = state.machine().appliedIndex();
        crowded.onTick(appliedIndex, servedNs);
        uncrowded.onTick(appliedIndex, servedNs);
        if (!raft.isLeader() || !state.serves() || state.machine().featureLevel() < FeatureLevel.NO_EVICTION) {
            return 0;
        }
        if (proposedTerm != raft.term()) { // the entries of an earlier term may be lost
            proposedTerm = raft.term();
            proposedIndex = 0;
            passedIndex = 0;
            nextId = 0;
        }
        SessionsView sessions = state.machine().sessions();
        long idleIndex = sessions.isCrowded() ? crowded.oldIndex() : sessions.hasSurplus() ? uncrowded.oldIndex() : 0;
        boolean isDue = idleIndex > (nextId == 0 ? passedIndex : 0) && appliedIndex >= proposedIndex;
        return isDue && proposeSlice(sessions.count(), idleIndex) ? 1 : 0;
    }

    private boolean proposeSlice(long sessionCount, long idleIndex) {
        long width = Long.divideUnsigned(-1, 1 + sessionCount / SLICE_SESSIONS);
        long lastId = Long.compareUnsigned(nextId + width, nextId) < 0 ? -1 : nextId + width;
        int length = new SessionExpireRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .firstId(nextId)
                .lastId(lastId)
                .usedIndexMax(idleIndex)
                .limit();
        if (!requests.tryPropose(buffer, length)) {
            return false;
        }
        proposedIndex = raft.lastIndex();
        passedIndex = nextId == 0 ? idleIndex : Math.min(passedIndex, idleIndex);
        nextId = lastId + 1;
        return true;
    }
}
