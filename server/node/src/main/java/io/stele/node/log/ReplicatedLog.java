package io.stele.node.log;

import io.stele.consensus.Leadership;
import io.stele.consensus.Message;
import io.stele.consensus.MessageList;
import io.stele.consensus.MessageType;
import io.stele.consensus.Proposer;
import io.stele.consensus.Raft;
import io.stele.consensus.RaftStatus;
import io.stele.consensus.Ready;
import io.stele.consensus.log.Entry;
import io.stele.consensus.log.EntryList;
import io.stele.consensus.log.LogReader;
import io.stele.machine.FeatureLevel;
import io.stele.membership.Membership;
import io.stele.node.platform.Durations;
import io.stele.node.platform.Wakeable;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalSalvage;

/**
 * Owns Raft, the WAL and the fsync progress. Used by the node's thread.
 *
 * <p>Durability rests on the order of the steps in {@link #handle}:
 *
 * <ol>
 *   <li>the {@link SyncAgent} saves term and vote: Raft sends nothing until then, and admission passes no
 *       entries of that term;
 *   <li>a snapshot replaces the state, durably, before the WAL is reset;
 *   <li>entries are appended, and the {@link SyncAgent} syncs them concurrently;
 *   <li>messages are sent: Raft withholds those that depend on an fsync until it has returned;
 *   <li>entries that are durable on a quorum are reported as committed.
 * </ol>
 */
public final class ReplicatedLog {
    /** Approximate WAL bytes per entry beyond its payload. */
    public static final int ENTRY_OVERHEAD_BYTES = 64;

    private final Raft raft;
    private final Wal wal;
    private final MemberMetadata metadata;
    private final SyncAgent sync;
    private final Wakeable segmentRecycler;
    private final MemberLevel level;
    private final WalLogReader reader;

    private final DurableCommit durableCommit;
    private final AuthFloor authFloor;
    private final SetAsideWrites setAside;
    private long logEpoch;
    private long fsyncMark;
    private long appliedIndex;
    private int reservedBytes;
    private long appendedBytes;
    private long appendedBytesLimit = Long.MAX_VALUE;

    public ReplicatedLog(
            Raft raft,
            Wal wal,
            MemberMetadata metadata,
            SyncAgent sync,
            Wakeable segmentRecycler,
            MemberLevel level,
            FileStore files) {
        this.level = level;
        this.raft = raft;
        this.wal = wal;
        this.metadata = metadata;
        this.sync = sync;
        this.segmentRecycler = segmentRecycler;
        reader = new WalLogReader(wal);

        setAside = new SetAsideWrites(files, wal);
        appliedIndex = raft.appliedIndex();
        fsyncMark = sync.durable();
        durableCommit = new DurableCommit(metadata, wal, appliedIndex, sync, segmentRecycler);
        authFloor = durableCommit.authFloor();
        if (metadata.hasVoteFloor()
                || (wal.lastIndex() == 0 && !raft.membership().isSoleVoter(raft.memberId()))) {
            durableCommit.beginCatchUp();
        }
        if (metadata.hasVoteFloor()) {
            authFloor.moveTo(Math.max(metadata.voteFloorIndex(), wal.lastIndex()), metadata.voteFloorTerm());
        }
    }

    public RaftStatus status() {
        return raft;
    }

    public Leadership leadership() {
        return raft;
    }

    public Proposer proposer() {
        return raft;
    }

    /**
     * Whether a new cluster's members have yet to agree on its timeline ID. Until then, its leader must propose
     * nothing.
     */
    public boolean awaitsTimelineId() {
        return metadata.timelineId().isProvisional();
    }

    public TimelineId timelineId() {
        return metadata.timelineId();
    }

    public MemberLevel level() {
        return level;
    }

    public DurableCommit durableCommit() {
        return durableCommit;
    }

    public AuthFloor authFloor() {
        return authFloor;
    }

    public LogReader reader() {
        return reader;
    }

    // Input to Raft

    public void tick() {
        raft.tick();
    }

    /** Entries are checked before Raft sees them: one that is too new changes neither the term nor the WAL. */
    public void step(Message message, int entryLimit) {
        if (sync.isHalted() && message.type() == MessageType.APPEND) {
            return; // no entry can become durable, and any reply would make the leader send it again at once
        }
        int needed = FeatureLevel.BASE;
        for (int i = 0; i < message.entryCount(); i++) {
            needed = Math.max(needed, level.of(message.entries().get(i)));
        }
        level.adopt("a log entry", needed);
        int taken = 0;
        while (taken < entryLimit && takes(message.entries().get(taken))) {
            taken++;
        }
        message.keepEntries(taken);
        raft.step(message);
    }

    /** A refused entry has to cross the network again, so a follower refuses only while no segment is ready. */
    private boolean takes(Entry entry) {
        return reserve(entry.length()) || !wal.awaitsSegment();
    }

    /**
     * Reserves WAL space for an entry of this duty cycle. If false, the entry has to wait: the node thread would
     * otherwise sync a new segment, and miss heartbeats meanwhile.
     */
    public boolean reserve(int length) {
        if (!wal.admits(reservedBytes, length)) {
            return false;
        }
        reservedBytes += length + ENTRY_OVERHEAD_BYTES;
        return true;
    }

    public void onApplied(long logIndex) {
        appliedIndex = logIndex;
        raft.onApplied(logIndex);
    }

    public void onPeerUnreachable(long memberId) {
        raft.onUnreachable(memberId);
    }

    public void onPeerStopped(long memberId) {
        raft.onPeerStopped(memberId);
    }

    public void onPeerRestarted(long memberId) {
        raft.onPeerRestarted(memberId);
    }

    public void onSnapshotDone(long memberId, boolean installed) {
        raft.onSnapshotDone(memberId, installed);
    }

    /** Offers a received snapshot; if true, {@link LogListener#installSnapshot} follows. */
    public boolean offerSnapshot(long logIndex, long logTerm, Membership membership) {
        return raft.installSnapshot(logIndex, logTerm, membership);
    }

    /** For a fenced member that keeps its log: skips to a snapshot's index, if the log holds that entry durably. */
    public boolean skipToSnapshot(long logIndex, long logTerm, Membership membership) {
        return raft.replaceState(logIndex, logTerm, membership);
    }

    /** Whether {@link #advanceDurableIndex} has an fsync to report. */
    public boolean hasCompletedFsync() {
        return sync.durable() != fsyncMark;
    }

    /** Tells Raft about completed fsyncs. */
    public int advanceDurableIndex() {
        metadata.publishHardState();
        raft.onHardStateDurable(metadata.term(), metadata.vote());
        long durable = sync.durable();
        if (durable == fsyncMark) {
            return 0;
        }
        fsyncMark = durable;
        raft.onDurable(SyncAgent.index(durable), SyncAgent.epoch(durable, logEpoch));
        return 1;
    }

    /** After a disk rollback: durably gives up voting through {@code term}, and sets an unbounded vote floor. */
    public void abstainThrough(long term) {
        metadata.abstainThrough(term);
        raft.abstainThrough(term);
        raft.raiseVoteFloor(WalSalvage.UNKNOWN, term);
        authFloor.moveTo(WalSalvage.UNKNOWN, term);
    }

    /**
     * Whether this member is a sole voter that was rolled back. It has elected itself on its old disk, and has
     * committed entries that its cluster lacks. A follower that only replays a time in which it was alone has not.
     */
    public boolean isForked() {
        return metadata.hasUnboundedVoteFloor()
                && raft.hasVoteFloor()
                && raft.leaderId() == 0
                && raft.membership().isSoleVoter(raft.memberId());
    }

    /** The vote floor that is in force; {@link LogEnd#EMPTY}, which every log reaches, if there is none. */
    public LogEnd voteFloor() {
        return raft.hasVoteFloor() ? new LogEnd(metadata.voteFloorTerm(), metadata.voteFloorIndex()) : LogEnd.EMPTY;
    }

    /** See {@link Raft#discardUncommitted}. No restart brings back an entry once this method has returned. */
    public void discardUncommitted() {
        long first = raft.commitIndex() + 1;
        raft.discardUncommitted();
        if (first <= wal.lastIndex()) {
            setAside.keepFrom(first);
            wal.truncateFrom(first);
            wal.sync();
        }
    }

    /** See {@link Raft#forgetLeader}. */
    public void forgetLeader() {
        raft.forgetLeader();
    }

    public long lastTerm() {
        return raft.lastTerm();
    }

    public long commitTerm() {
        return raft.commitTerm();
    }

    /** Removes the persisted vote floor once the log has reached it; returns whether it did. */
    public boolean clearReachedVoteFloor() {
        if (!metadata.hasVoteFloor() || raft.hasVoteFloor()) {
            return false;
        }
        durableCommit.onLogRepaired(raft.term());
        metadata.clearVoteFloor();
        return true;
    }

    // The WAL

    /** Reads a committed entry. */
    public void read(long logIndex, EntryView into) {
        if (!wal.read(logIndex, into)) {
            throw new IllegalStateException("committed entry " + logIndex + " is not in the WAL, which holds entries "
                    + wal.firstIndex() + " to " + wal.lastIndex());
        }
    }

    /** Throws unless the WAL's record of an entry is intact and a copy with this CRC32C equals its payload. */
    public void verifyCopy(long logIndex, int payloadCrc) {
        wal.verifyCopy(logIndex, payloadCrc);
    }

    /** The term of an entry; negative if the WAL does not hold it. */
    public long termAt(long logIndex) {
        return wal.term(logIndex);
    }

    /** The last entry that a restart would find. A forked log has none, because its terms are not the cluster's. */
    public LogEnd durableEnd() {
        return isForked() ? LogEnd.EMPTY : new LogEnd(raft.durableTerm(), raft.durableIndex());
    }

    public long appendedIndex() {
        return wal.lastIndex();
    }

    /** Bytes appended since the process started. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** Sets the {@link #appendedBytes} beyond which a leader delays new writes. */
    public void limitAppendedBytes(long limit) {
        appendedBytesLimit = limit;
    }

    /** Whether the WAL is so far ahead of the running checkpoint that new writes should wait. */
    public boolean isAheadOfCheckpoint() {
        return appendedBytes > appendedBytesLimit;
    }

    /** See {@link Wal#awaitsSegment}. The space agent wakes the node when the segment is ready. */
    public boolean awaitsSegment() {
        return wal.awaitsSegment();
    }

    /** Bytes that the WAL takes on the disk. */
    public long walBytes() {
        return wal.lengthInBytes();
    }

    public boolean canAppend(int length) {
        return wal.canAppend(length);
    }

    public boolean isDamaged() {
        return wal.isDamaged();
    }

    /** An opaque value that changes when the durable index advances. */
    public long fsyncMark() {
        return fsyncMark;
    }

    public boolean isHardStatePending() {
        return metadata.isHardStatePending();
    }

    public boolean isFsyncPending() {
        return SyncAgent.index(fsyncMark) < wal.lastIndex();
    }

    /** The longest fsync since the last call. */
    public long takeSlowestFsyncNs() {
        return sync.takeSlowestNs();
    }

    public Durations fsyncDurations() {
        return sync.durations();
    }

    /** Releases the segments that a checkpoint covers, except for the last {@code retainedBytes}. */
    public void releaseTo(long logIndex, long retainedBytes) {
        wal.releaseTo(logIndex, retainedBytes);
        segmentRecycler.wake();
    }

    // Output of Raft

    /** Persists, sends and reports everything that Raft has ready. */
    public int drain(LogListener listener) {
        int workCount = 0;
        while (raft.hasReady()) {
            handle(raft.ready(), listener);
            raft.advance();
            workCount++;
        }
        reservedBytes = 0;
        return workCount;
    }

    private void handle(Ready ready, LogListener listener) {
        if (ready.roleChanged()) {
            listener.onRoleChanged();
        }
        if (ready.hardStateChanged()) {
            metadata.requestHardState(ready.term(), ready.vote());
            sync.wake();
        }
        if (ready.snapshotIndex() > 0) {
            if (ready.snapshotTerm() > metadata.term()) {
                metadata.saveHardState(ready.term(), ready.vote());
            }
            setAside.keepFrom(appliedIndex + 1);
            listener.installSnapshot();
            wal.reset(ready.snapshotIndex(), ready.snapshotTerm());
        }
        if (ready.truncateFrom() > 0) {
            setAside.keepFrom(ready.truncateFrom());
            wal.truncateFrom(ready.truncateFrom());
        }
        if (ready.lostFrom() > 0) {
            listener.onOverwritten(ready.lostFrom());
        }
        logEpoch = ready.logEpoch();
        append(ready.entries());
        MessageList messages = ready.messages();
        for (int i = 0; i < messages.count(); i++) {
            listener.send(messages.get(i));
        }
        if (ready.hasCommitted()) {
            listener.onCommitted(ready.committedTo());
        }
        for (int i = 0; i < ready.readCount(); i++) {
            listener.onReadIndex(ready.readRequestId(i), ready.readIndex(i));
        }
        for (int i = 0; i < ready.droppedReadCount(); i++) {
            listener.onReadIndexFailed(ready.droppedReadId(i));
        }
    }

    private void append(EntryList entries) {
        for (int i = 0; i < entries.count(); i++) {
            Entry entry = entries.get(i);
            assert entry.term() <= metadata.term() : "entry " + entry.logIndex() + " is written before its term";
            assert entry.type() == Entry.NOOP || !awaitsTimelineId()
                    : "a change is written before the cluster's timeline ID";
            wal.append(entry.logIndex(), entry.term(), entry.type(), entry.buffer(), entry.offset(), entry.length());
            appendedBytes += entry.length() + ENTRY_OVERHEAD_BYTES;
        }
        wal.flush();
        if (sync.request(wal.appendedPosition(), logEpoch)) {
            sync.wake();
        }
    }
}
