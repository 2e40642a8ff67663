package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.index.Index;
import io.stele.machine.index.IndexCatalog;
import io.stele.machine.index.IndexesView;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.IndexBuildRequestEncoder;
import io.stele.protocol.codec.IndexPurgeRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, proposes the slices that build new label indexes and remove dropped ones, one at a time. The progress
 * is replicated state, so a new leader or a restarted member resumes where the last slice ended.
 */
public final class IndexBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(IndexBuilder.class);

    /** Values that one slice parses: with its entries, a few milliseconds. */
    private static final int SLICE_BYTES = 512 * 1024;
    /** After a slice that other writes queued behind. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** After a refusal, such as for an alarm or a full disk. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long proposedTerm;
    /** 0 while no slice is under way. */
    private long proposedIndex;

    private long nextNs;
    /** The index whose build this member has reported; null if none. */
    private Index reported;

    public IndexBuilder(RaftStatus raft, StateView state, InternalRequests requests, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        nextNs = nowNs;
    }

    public int doWork(long nowNs) {
        IndexesView indexes = state.machine().indexes();
        IndexCatalog catalog = indexes.catalog();
        report(catalog.building());
        boolean hasWork = catalog.building() != null || catalog.dropped() != null;
        if (!hasWork || !raft.isLeader() || !state.serves() || !isDue(nowNs)) {
            return 0;
        }
        // Purging first: it frees the space that a build may be waiting for.
        int length = catalog.dropped() != null ? purge(indexes.sliceEntries()) : build(indexes.sliceEntries());
        if (!requests.tryPropose(buffer, length)) {
            nextNs = nowNs + RETRY_NS;
            return 0;
        }
        proposedTerm = raft.term();
        proposedIndex = raft.lastIndex();
        return 1;
    }

    /** The rest of the pause before the next slice; 0 if there is none. */
    public long delayNs(long nowNs) {
        return Math.max(0, nextNs - nowNs);
    }

    private boolean isDue(long nowNs) {
        if (proposedIndex != 0 && proposedTerm == raft.term()) {
            if (state.machine().appliedIndex() < proposedIndex) {
                return false;
            }
            nextNs = raft.lastIndex() > proposedIndex ? nowNs + PAUSE_NS : nowNs;
        }
        proposedIndex = 0;
        return nowNs - nextNs >= 0;
    }

    private int build(int entryLimit) {
        return new IndexBuildRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .entryLimit(entryLimit)
                .byteLimit(SLICE_BYTES)
                .limit();
    }

    private int purge(int entryLimit) {
        return new IndexPurgeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .entryLimit(entryLimit)
                .limit();
    }

    private void report(Index building) {
        if (Objects.equals(building, reported)) {
            return;
        }
        if (reported != null && reported.isReady()) {
            LOG.info("the label index {} is ready", reported.name());
        }
        if (building != null) {
            LOG.info("building the label index {}; its queries scan until it is ready", building.name());
        }
        reported = building;
    }
}
