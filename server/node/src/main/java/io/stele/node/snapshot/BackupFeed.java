package io.stele.node.snapshot;

import io.stele.backup.Point;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.agent.BackupAgent;
import io.stele.backup.agent.BackupProgress;
import io.stele.backup.agent.BackupSource;
import io.stele.backup.agent.NodeCall;
import io.stele.backup.agent.NodeView;
import io.stele.backup.agent.Relation;
import io.stele.backup.snapshot.SnapshotChunk;
import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.node.diagnostics.BackupStatus;
import io.stele.node.log.NodeIdentity;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.platform.BackgroundBudget;
import io.stele.node.platform.Wakeable;
import io.stele.node.state.StateView;
import io.stele.protocol.LongBuffer;
import io.stele.storage.file.Checksum;
import io.stele.storage.wal.EntryView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * The node thread's side of continuous backup. It notes when entries were applied, and serves the {@link BackupAgent}'s
 * calls for applied entries and pinned state. Applied entries are committed, so nothing else can reach a backup.
 *
 * <p>A member that installs a snapshot never applies the entries in it. So a leader backs up those entries before it
 * sends one, and the follower then keeps its WAL until its own backup has resumed. The leader waits only briefly,
 * because the cluster may need the follower. If that wait times out, and every member that has those entries loses its
 * WAL before it has backed them up, the backup gets a gap.
 */
public final class BackupFeed implements BackupHooks, BackupSource {
    /** The state that is pinned at the start is released if no snapshot of it begins for this long. */
    private static final long UNUSED_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** A snapshot's state is released if the agent does not read it for this long: longer than one upload may take. */
    private static final long UNREAD_NS_MAX = TimeUnit.MINUTES.toNanos(15);

    /** An agent that completes no step for this long counts as failing. */
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(10);

    /** The longest that a follower's snapshot waits for the backup. */
    private static final long HOLD_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    /**
     * The same while the agent has no series. It chooses one only after the leader's first commit, which may need the
     * very follower that waits. This is time for the other followers to provide that commit.
     */
    private static final long HOLD_BEFORE_COMMIT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** It does not wait for an agent that has completed no step for this long. An idle one takes a step each second. */
    private static final long HOLD_SILENT_NS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** A step of the verification that took longer has waited for the destination, which costs the node nothing. */
    private static final long CHARGED_NS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long RESTING_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The WAL that is kept for a backup takes at most a quarter of the space that it could use. */
    private static final int DISK_SHARE = 4;

    private final NodeCall logCall = new NodeCall();
    private final NodeCall snapshotCall = new NodeCall();
    private final NodeCall verifyCall = new NodeCall();
    private final BackupProgress progress;
    private final ViewConfirmer confirmer;
    private final BackupContext context;
    private final NodeIdentity identity;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;
    private final BackgroundBudget budget;
    private final NanoClock clock;
    private final RecentStates recent;
    private final TimeMarks marks;
    private final EntryView entry = new EntryView();
    private final Checksum checksum = new Checksum();
    private Wakeable waker = Wakeable.NEVER_ASLEEP;
    private Wakeable agentWaker = Wakeable.NEVER_ASLEEP;
    private MachineView machine;
    private long markedIndex;
    private long restorableNs;
    private PinnedState pinned;
    private Point pinnedPoint;
    private boolean isPinnedInUse;
    private long pinnedReadNs;

    /**
     * Pins the state at once: if a new series is needed, it then covers even the first writes.
     *
     * @param bootId the IDs of the clients' read index requests ascend from it, so the backup takes the one before
     */
    public BackupFeed(
            BackupContext context,
            NodeIdentity identity,
            ReplicatedLog log,
            StateView state,
            PeerRegistry peers,
            BackgroundBudget budget,
            NanoClock clock,
            long bootId) {
        this.context = context;
        this.identity = identity;
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.budget = budget;
        this.clock = clock;
        raft = log.status();
        recent = new RecentStates(context.limits().recentStates());
        marks = new TimeMarks(context.limits().timeMarks());
        restorableNs = clock.nanoTime();
        progress = new BackupProgress(restorableNs);
        confirmer = new ViewConfirmer(log.proposer(), progress, bootId - 1);
        mark();
        if (hasState()) {
            pin();
        }
    }

    /** Sets how the two threads are woken; call it before they start. */
    public void wakers(Wakeable node, Wakeable agent) {
        waker = node;
        agentWaker = agent;
        verifyCall.wakers(node::wake, agent::wake);
        logCall.wakers(node::wake, agent::wake);
        snapshotCall.wakers(node::wake, agent::wake);
    }

    @Override
    public void onApplied(MachineView applying) {
        if (applying != machine) {
            adopt(applying);
        }
        recent.add(machine.appliedIndex(), machine.revision(), machine.digestLow());
    }

    @Override
    public int doWork(long nowNs) {
        mark();
        if (progress.isTipRestorable) {
            restorableNs = nowNs;
        }
        if (pinned != null) {
            unpinIfInTheWay(nowNs);
        }
        if (!logCall.isRequested()) {
            return confirmer.doWork();
        }
        logCall.serve();
        return 1 + confirmer.doWork();
    }

    @Override
    public boolean onReadIndex(long requestId, long readIndex) {
        if (!confirmer.hasIssued(requestId)) {
            return false;
        }
        confirmer.onConfirmed(readIndex);
        agentWaker.wake();
        return true;
    }

    @Override
    public boolean onReadIndexFailed(long requestId) {
        if (!confirmer.hasIssued(requestId)) {
            return false;
        }
        confirmer.onAnswered();
        agentWaker.wake();
        return true;
    }

    @Override
    public int doBackgroundWork(long nowNs) {
        NodeCall call = snapshotCall.isRequested() ? snapshotCall : verifyCall;
        if (!call.isRequested()) {
            return 0;
        }
        if (!budget.allows(BackgroundBudget.Task.BACKUP, nowNs)) {
            waker.sleepAtMost(RESTING_SLEEP_NS);
            return 0;
        }
        if (pinned != null && isPinnedInUse && !pinned.isReady(context.limits().snapshotChunkBytes())) {
            return 0; // a reader thread wakes the node
        }
        mark();
        long beginNs = clock.nanoTime();
        call.serve();
        budget.charge(BackgroundBudget.Task.BACKUP, beginNs, clock.nanoTime());
        return 1;
    }

    @Override
    public void unpin() {
        if (pinned != null) {
            pinned.close();
            pinned = null;
        }
    }

    /**
     * The last backed-up entry stays, so that a restarted member can recognize its series by it. After a snapshot
     * install all entries stay, because the backup resumes with the first of them.
     */
    @Override
    public long releasableIndex() {
        long tipIndex = progress.tipIndex;
        long releasedIndex = log.reader().firstIndex() - 1;
        if (tipIndex == BackupProgress.UNKNOWN
                || (tipIndex < releasedIndex && releasedIndex <= machine.installedIndex())) {
            return releasedIndex;
        }
        return tipIndex < releasedIndex ? Long.MAX_VALUE : Math.max(releasedIndex, tipIndex - 1);
    }

    @Override
    public long walBytesMax() {
        long share = state.diskFreeBytes() / DISK_SHARE + log.walBytes() / DISK_SHARE;
        return state.isDiskFull() ? 0 : Math.min(context.config().walBytesMax(), share);
    }

    /**
     * Followers never apply the entries that a snapshot covers, and this member may itself be sent one later. Those
     * entries could then be in no backup, so they are backed up first, unless the destination fails or hangs.
     */
    @Override
    public boolean holdsSnapshot(long logIndex, long sinceNs, long nowNs) {
        boolean awaitsCommit = progress.tipIndex == BackupProgress.UNKNOWN && !raft.hasCommittedInTerm();
        if (progress.tipIndex >= logIndex
                || progress.problem != null
                || nowNs - sinceNs >= (awaitsCommit ? HOLD_BEFORE_COMMIT_NS_MAX : HOLD_NS_MAX)
                || nowNs - progress.aliveNs >= HOLD_SILENT_NS_MAX) {
            return false;
        }
        if (progress.urgentIndex < logIndex) {
            progress.urgentIndex = logIndex;
            agentWaker.wake();
        }
        waker.sleepAtMost(RESTING_SLEEP_NS);
        return true;
    }

    @Override
    public BackupStatus status(long nowNs) {
        int oldest = marks.covering(progress.tipIndex + 1);
        boolean isBehind = oldest < marks.count();
        long logLagMs = isBehind ? context.wallClock().time() - marks.timeMs(oldest) : 0;
        boolean isRestorable = progress.isTipRestorable;
        long snapshotLagMs = isRestorable ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - restorableNs);
        long silentNs = nowNs - progress.aliveNs;
        return new BackupStatus(
                true,
                silentNs < STUCK_NS
                        ? progress.problem
                        : context.store().describe("") + " has not responded for "
                                + TimeUnit.NANOSECONDS.toSeconds(silentNs) + " s",
                isRestorable && !isBehind ? 0 : Math.max(1, Math.max(logLagMs, snapshotLagMs)),
                progress.restorableRevision,
                progress.snapshotTimeMs,
                progress.verifiedTimeMs,
                progress.writtenBytes.get(),
                progress.errorCount.get(),
                progress.gapCount.get(),
                progress.damagedCount.get());
    }

    @Override
    public NodeCall logCall() {
        return logCall;
    }

    @Override
    public NodeCall snapshotCall() {
        return snapshotCall;
    }

    @Override
    public NodeCall verifyCall() {
        return verifyCall;
    }

    @Override
    public Void chargeVerification(long stepNs) {
        long nowNs = clock.nanoTime();
        budget.charge(BackgroundBudget.Task.BACKUP, nowNs - Math.min(stepNs, CHARGED_NS_MAX), nowNs);
        return null;
    }

    @Override
    public BackupProgress progress() {
        return progress;
    }

    @Override
    public NodeView view(List<Point> tips) {
        if (!hasState()) {
            return null;
        }
        marks.dropThrough(progress.tipIndex);
        boolean isCurrent = raft.isLed() && machine.appliedTerm() == raft.term();
        long walAfterIndex = log.reader().firstIndex() - 1;
        Point applied = point(marks.count() - 1);
        boolean startsAtPin = pinned != null && !isPinnedInUse && pinnedPoint.index() >= walAfterIndex;
        Point start = startsAtPin ? pinnedPoint : applied;
        long number = confirmer.onView();
        return new NodeView(
                number,
                progress.confirmation,
                tips.stream().map(this::relation).toList(),
                raft.isLeader(),
                raft.leaderId(),
                raft.term(),
                machine.members().members().size() > 1,
                machine.members().members().stream()
                        .map(member -> peers.bootId(member.memberId()))
                        .filter(bootId -> bootId != 0)
                        .toList(),
                isCurrent,
                isCurrent && applied.index() >= raft.commitIndex(),
                applied,
                start,
                earlier(Math.max(walAfterIndex, machine.installedIndex()), start),
                machine.installedIndex(),
                walAfterIndex,
                context.wallClock().time());
    }

    @Override
    public LogChunk readLog(long afterIndex, Point wantedEnd, boolean isSegmentFull, MutableDirectBuffer reused) {
        if (!hasState() || afterIndex + 1 < log.reader().firstIndex() || wantedEnd.index() > markedIndex) {
            return null;
        }
        int mark = marks.covering(afterIndex + 1);
        Point end = isSegmentFull && marks.index(mark) < wantedEnd.index() ? point(mark) : wantedEnd;
        MutableDirectBuffer buffer = reused;
        int limit = SegmentDescriptor.CHUNK_HEADER_LENGTH;
        long index = afterIndex + 1;
        for (; index <= end.index(); index++) {
            log.read(index, entry);
            int needed = limit + SegmentDescriptor.ENTRY_HEADER_LENGTH + entry.length();
            if (needed > buffer.capacity()) {
                if (index > afterIndex + 1) {
                    break;
                }
                buffer = LongBuffer.allocate(needed);
            }
            log.verifyCopy(index, checksum.compute(entry.buffer(), entry.offset(), entry.length()));
            while (marks.index(mark) < index) {
                mark++;
            }
            boolean isEnd = index == end.index();
            limit = SegmentDescriptor.putEntry(
                    buffer,
                    limit,
                    entry,
                    isEnd ? end.revision() : recent.revision(index),
                    isEnd ? end.digest() : recent.digest(index),
                    marks.index(mark) < end.index() ? marks.timeMs(mark) : end.timeMs());
        }
        return new LogChunk(buffer, limit, index - 1, end);
    }

    @Override
    public Pinned beginSnapshot(long earliestIndex) {
        if (!hasState()) {
            return null;
        }
        if (pinned == null || isPinnedInUse || pinnedPoint.index() < earliestIndex) {
            unpin();
            pin();
        }
        isPinnedInUse = true;
        pinnedReadNs = clock.nanoTime();
        return new Pinned(pinned.header(), pinnedPoint, state.fileLength());
    }

    @Override
    public SnapshotChunk readSnapshot(MutableDirectBuffer reused) {
        if (pinned == null || !hasState()) {
            return null;
        }
        pinnedReadNs = clock.nanoTime();
        SnapshotChunk chunk = pinned.next(reused, context.limits().snapshotChunkBytes());
        if (chunk.isLast()) {
            unpin();
        }
        return chunk;
    }

    private void pin() {
        pinned = new PinnedState(identity, state);
        pinnedPoint = point(marks.count() - 1);
        isPinnedInUse = false;
        pinnedReadNs = clock.nanoTime();
    }

    /** The pin from the start waits for as long as nothing is applied, for example for a first leader. */
    private void unpinIfInTheWay(long nowNs) {
        if (!isPinnedInUse && pinnedPoint.index() == markedIndex) {
            pinnedReadNs = nowNs;
        }
        boolean isUnneeded = !isPinnedInUse && progress.isTipRestorable;
        if (isUnneeded
                || nowNs - pinnedReadNs >= (isPinnedInUse ? UNREAD_NS_MAX : UNUSED_NS_MAX)
                || !state.serves()
                || state.arePinnedPagesNeeded()) {
            unpin();
        }
    }

    private boolean hasState() {
        return state.serves() && !state.machine().members().membership().isEmpty();
    }

    private void mark() {
        if (state.machine() != machine) {
            onApplied(state.machine());
        }
        if (marks.count() == 0 || machine.appliedIndex() != markedIndex) {
            markedIndex = machine.appliedIndex();
            marks.add(
                    markedIndex,
                    machine.revision(),
                    machine.digestLow(),
                    context.wallClock().time());
        }
    }

    /** A snapshot has replaced the state. What is remembered of the old one may be wrong, if it had diverged. */
    private void adopt(MachineView installed) {
        unpin();
        machine = installed;
        recent.clear();
        marks.clear();
    }

    private Point point(int mark) {
        long index = marks.index(mark);
        long term = index == machine.appliedIndex() ? machine.appliedTerm() : log.termAt(index);
        return new Point(index, term, marks.revision(mark), marks.digest(mark), marks.timeMs(mark), checksumAt(index));
    }

    /** The state at an index, as far as it is remembered, unless a later point is at that index too. */
    private Point earlier(long index, Point later) {
        return index >= later.index()
                ? later
                : new Point(
                        index,
                        log.termAt(index),
                        recent.revision(index),
                        recent.digest(index),
                        later.timeMs(),
                        checksumAt(index));
    }

    /** 0 if the WAL does not hold the entry. */
    private int checksumAt(long index) {
        if (index < log.reader().firstIndex() || index > log.appendedIndex()) {
            return 0;
        }
        log.read(index, entry);
        return checksum.compute(entry.buffer(), entry.offset(), entry.length()) | 1;
    }

    private Relation relation(Point tip) {
        long index = tip.index();
        if (index > machine.appliedIndex()) {
            return Relation.AHEAD;
        }
        long term = log.termAt(index);
        if (term >= 0 && term != tip.term()) {
            return Relation.DIFFERENT;
        }
        if (recent.contains(index) && tip.hasState()) {
            boolean isSame = recent.digest(index) == tip.digest() && recent.revision(index) == tip.revision();
            return isSame ? Relation.SAME : Relation.DIFFERENT;
        }
        if (index == 0 && machine.installedIndex() == 0) {
            return Relation.SAME_ENTRY; // no entry yet: the series has only the empty state that this log began with
        }
        // The state at the installed index did not come from the log: --force-new-cluster changes it, for example.
        int own = index > machine.installedIndex() && tip.entryChecksum() != 0 ? checksumAt(index) : 0;
        if (own == 0) {
            return Relation.FORGOTTEN;
        }
        return own == tip.entryChecksum() ? Relation.SAME_ENTRY : Relation.DIFFERENT;
    }
}
