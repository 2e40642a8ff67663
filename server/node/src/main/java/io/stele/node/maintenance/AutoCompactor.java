package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.CompactRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.settings.AutoCompaction;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Compacts the history that is beyond the retention, by age or by number of revisions. It does so in small steps, so
 * that the sweep has an even load.
 *
 * <p>A busy cluster takes a step every second. A step of few revisions waits up to a minute, because each costs a log
 * entry and changes the hashes that an operator may be comparing. Neither wait exceeds a tenth of a periodic retention.
 *
 * <p>Every member notes the age of revisions, because it may become the leader; only the leader proposes. The notes
 * are in memory, so after a restart all revisions count as new. A compaction is an entry like any client's.
 */
public final class AutoCompactor {
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SMALL_STEP_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SMALL_STEP_REVISIONS_MAX = 1000;
    private static final int STEPS_PER_RETENTION_MIN = 10;

    /** With a retention of over an hour, notes and steps are therefore more than a second apart. */
    private static final int NOTES_MAX = 3600;

    /** The newest revision at a time. */
    private record Note(long timeNs, long revision) {}

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final AutoCompaction config;
    private final long stepNs;
    private final long smallStepNs;
    private final ArrayDeque<Note> notes = new ArrayDeque<>();
    private long nextStepNs;
    private long proposedNs;
    private long expiredRevision;

    public AutoCompactor(
            RaftStatus raft, StateView state, InternalRequests requests, AutoCompaction config, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.config = config;
        boolean isPeriodic = config.mode() == AutoCompaction.Mode.PERIODIC;
        smallStepNs =
                isPeriodic ? Math.min(SMALL_STEP_NS, config.retention() / STEPS_PER_RETENTION_MIN) : SMALL_STEP_NS;
        stepNs = Math.max(Math.min(STEP_NS, smallStepNs), isPeriodic ? config.retention() / NOTES_MAX : 0);
        nextStepNs = nowNs;
        proposedNs = nowNs;
    }

    public int doWork(long nowNs) {
        if (!config.hasRetention() || nowNs - nextStepNs < 0) {
            return 0;
        }
        nextStepNs = nowNs + stepNs;
        long revision = config.mode() == AutoCompaction.Mode.PERIODIC
                ? expire(nowNs)
                : state.machine().revision() - config.retention();
        long count = revision - Math.max(0, state.machine().compactRevision());
        boolean isDue = count > SMALL_STEP_REVISIONS_MAX || (count > 0 && nowNs - proposedNs >= smallStepNs);
        if (!isDue || !raft.isLeader() || state.machine().followsEtcd() || !propose(requests, revision)) {
            return 0;
        }
        proposedNs = nowNs;
        return 1;
    }

    /** Notes the newest revision, and returns the one that was the newest at least a retention ago. */
    private long expire(long nowNs) {
        long newest = state.machine().revision();
        if (notes.isEmpty() || notes.getLast().revision != newest) {
            notes.add(new Note(nowNs, newest));
        }
        while (!notes.isEmpty() && nowNs - notes.getFirst().timeNs >= config.retention()) {
            expiredRevision = notes.removeFirst().revision;
        }
        return expiredRevision;
    }

    /** Returns whether the compaction is in the log. */
    static boolean propose(InternalRequests requests, long revision) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        CompactRequestEncoder request = new CompactRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .revision(revision);
        request.flags().clear();
        return requests.tryPropose(buffer, request.limit());
    }
}
