package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.node.envelope.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.CompactRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.settings.AutoCompaction;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Compacts history automatically, as etcd does: by age or by number of revisions.
 *
 * <pre>
 *   PERIODIC   the newest revision is noted every tenth of the retention (at most of an hour); compacts to the one that
 *              was noted a retention ago, first after a retention, then every retention (at most every hour)
 *   REVISION   compacts to the newest less the retention, every five minutes
 * </pre>
 *
 * <p>Every member records revisions, because it may become the leader; only the leader proposes. A compaction is an
 * entry like any client's: readers lose the history at once, the space is freed in slices in the background.
 */
public final class AutoCompactor {
    private static final long INTERVAL_NS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final int NOTES_PER_INTERVAL = 10;
    private static final long REVISION_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final AutoCompaction config;
    private final long intervalNs;
    private final long stepNs;
    private final ArrayDeque<Long> noted = new ArrayDeque<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(64);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final CompactRequestEncoder compact = new CompactRequestEncoder();
    private long nextStepNs;
    private long waitNs;
    private long lastNs;
    private long lastRevision;

    public AutoCompactor(
            RaftStatus raft, StateView state, InternalRequests requests, AutoCompaction config, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.config = config;
        boolean isPeriodic = config.mode() == AutoCompaction.Mode.PERIODIC;
        intervalNs = isPeriodic ? Math.min(config.retention(), INTERVAL_NS_MAX) : REVISION_INTERVAL_NS;
        stepNs = isPeriodic ? Math.max(1, intervalNs / NOTES_PER_INTERVAL) : REVISION_INTERVAL_NS;
        waitNs = isPeriodic ? config.retention() : 0;
        lastNs = nowNs;
        nextStepNs = nowNs + stepNs;
        note();
    }

    public int doWork(long nowNs) {
        if (!config.isOn() || nowNs - nextStepNs < 0) {
            return 0;
        }
        nextStepNs = nowNs + stepNs;
        long revision = revision();
        boolean isDue = nowNs - lastNs >= waitNs && revision > 0 && revision != lastRevision;
        if (isDue && raft.isLeader() && propose(revision)) {
            waitNs = config.mode() == AutoCompaction.Mode.PERIODIC ? intervalNs : 0;
            lastNs = nowNs;
            lastRevision = revision;
        }
        note();
        return 1;
    }

    /** The revision to compact at. */
    private long revision() {
        return config.mode() == AutoCompaction.Mode.PERIODIC
                ? noted.peek()
                : state.machine().revision() - config.retention();
    }

    private void note() {
        if (config.isOn() && config.mode() == AutoCompaction.Mode.PERIODIC) {
            noted.add(state.machine().revision());
            if (noted.size() > config.retention() / stepNs + 1) {
                noted.poll();
            }
        }
    }

    /** True if the compaction was proposed or is already done. */
    private boolean propose(long revision) {
        if (revision <= state.machine().compactRevision()) {
            return true;
        }
        compact.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .revision(revision)
                .flags()
                .clear();
        return requests.tryPropose(buffer, compact.limit());
    }
}
