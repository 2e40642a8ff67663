package io.stele.node.log;

import io.stele.storage.file.FileStore;
import io.stele.storage.wal.SavedCommit;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.WalSalvage;

/**
 * Owns the superblock: the member's identity, term and vote, vote floor, fencing, feature level and incarnations. Its
 * methods are the only transitions that this state may make.
 *
 * <p>Used by the node thread. A change is durable when its method returns, unless it is staged: then another thread
 * saves it, and it becomes visible with {@link #publishStaged}.
 */
public final class MemberMetadata implements AutoCloseable {
    private final Superblock superblock;
    private boolean hasPublished;

    private MemberMetadata(Superblock superblock) {
        this.superblock = superblock;
    }

    public static MemberMetadata open(FileStore files) {
        return new MemberMetadata(Superblock.open(files));
    }

    /** Gives a data directory its identity. {@code term} and {@code featureLevel} are those of the state in it. */
    public static MemberMetadata create(FileStore files, long clusterId, long memberId, long term, int featureLevel) {
        return new MemberMetadata(Superblock.create(files, clusterId, memberId, term, featureLevel));
    }

    public long clusterId() {
        return superblock.clusterId();
    }

    public long memberId() {
        return superblock.memberId();
    }

    public TimelineId timelineId() {
        return superblock.timelineId();
    }

    /** Does nothing if that is the timeline ID already. */
    public void saveTimelineId(TimelineId timelineId) {
        if (!timelineId.equals(timelineId()) || !timelineId.equals(stagedTimelineId())) {
            superblock.saveTimelineId(timelineId);
        }
    }

    /** For a recovery. No peer has had a number in the new timeline, and no entry that is missing can be repaired. */
    public void beginTimeline(TimelineId timelineId) {
        superblock.changeTimeline(timelineId, false);
    }

    /**
     * For a member that follows a recovery, once it has no log. It enters the timeline as an empty disk would. So if it
     * ever follows again, from an image of before the recovery, its peers remember a higher number.
     */
    public void joinTimeline(TimelineId timelineId) {
        assert isFenced();
        superblock.changeTimeline(timelineId, true);
    }

    public void stageTimelineId(TimelineId timelineId) {
        superblock.noteTimelineId(timelineId);
    }

    /** The timeline ID once the staged changes are saved. */
    public TimelineId stagedTimelineId() {
        return superblock.notedTimelineId();
    }

    // Term, vote, commit index and vote floor

    public long term() {
        return superblock.term();
    }

    public long vote() {
        return superblock.vote();
    }

    /** Stages the term and vote. */
    public void requestHardState(long term, long vote) {
        superblock.noteVote(term, vote);
    }

    /** Any thread: whether the term and vote last requested still need {@link #saveStaged}. */
    public boolean isHardStatePending() {
        return superblock.hasNotedVote();
    }

    /** Brings {@link #term}, {@link #vote} and {@link #commit} up to what is durable. */
    public void publishHardState() {
        hasPublished |= superblock.takeNotes();
    }

    public void saveHardState(long term, long vote) {
        superblock.save(term, vote);
    }

    public SavedCommit commit() {
        return superblock.commit();
    }

    public void stageCommit(SavedCommit commit) {
        superblock.noteCommit(commit);
    }

    /** Whether the member has not caught up with its cluster since its log was empty or damaged. */
    public boolean isCatchingUp() {
        return superblock.isCatchingUp();
    }

    public void stageCatchingUp(boolean isCatchingUp) {
        superblock.noteCatchingUp(isCatchingUp);
    }

    /** The vote floor is the last entry that the member may have acknowledged before it lost part of its log. */
    public boolean hasVoteFloor() {
        return superblock.voteFloorTerm() != 0;
    }

    /** Whether the member does not know how much it has lost. */
    public boolean hasUnboundedVoteFloor() {
        return hasVoteFloor() && voteFloorIndex() == WalSalvage.UNKNOWN;
    }

    public long voteFloorIndex() {
        return superblock.voteFloorIndex();
    }

    public long voteFloorTerm() {
        return superblock.voteFloorTerm();
    }

    /** Call before discarding entries. A higher floor from an earlier loss stays. */
    public void raiseVoteFloor(long logIndex, long logTerm) {
        if (logTerm > voteFloorTerm() || (logTerm == voteFloorTerm() && logIndex > voteFloorIndex())) {
            superblock.saveVoteFloor(logIndex, logTerm);
        }
    }

    /** After a disk rollback: spends the vote of {@code term} on this member, and sets an unbounded vote floor. */
    public void abstainThrough(long term) {
        superblock.save(term, memberId());
        superblock.saveVoteFloor(WalSalvage.UNKNOWN, term);
    }

    public void clearVoteFloor() {
        superblock.saveVoteFloor(0, 0);
    }

    // Fencing and feature level

    /** Whether the state must not be served, and has to be replaced by a snapshot. */
    public boolean isFenced() {
        return superblock.isStateLost();
    }

    public void fence() {
        superblock.saveStateLost(true);
    }

    /** Whether the fenced state differs from the majority's, and so may hold writes that no other member has. */
    public boolean isDiverged() {
        return superblock.isStateDiverged();
    }

    public void fenceDiverged() {
        superblock.saveStateDiverged();
    }

    /** Call once a snapshot has durably replaced the state. */
    public void unfence() {
        superblock.saveStateLost(false);
    }

    /** The highest feature level of anything that may be in the data directory. */
    public int featureLevel() {
        return superblock.featureLevel();
    }

    /** Call before writing anything of that level. The level never falls. */
    public void raiseFeatureLevel(int level) {
        superblock.raiseFeatureLevel(level);
    }

    public void stageFeatureLevel(int level) {
        superblock.noteFeatureLevel(level);
    }

    // Incarnations

    public long incarnation() {
        return superblock.incarnation();
    }

    /** After a disk rollback: makes peers recognise this directory as stale at each later start. */
    public void resetIncarnation() {
        assert hasUnboundedVoteFloor() || incarnation() == 0;
        superblock.resetIncarnation();
    }

    public void stageIncarnation(long number) {
        superblock.noteIncarnation(number);
    }

    /** The highest incarnation seen of a peer; 0 if none. */
    public long peerIncarnation(long peerId) {
        return superblock.peerIncarnation(peerId);
    }

    /** The boot ID of that incarnation. */
    public long peerBootId(long peerId) {
        return superblock.peerBootId(peerId);
    }

    /** Whether the peer's timeline ID was provisional when it told that incarnation. */
    public boolean wasPeerProvisional(long peerId) {
        return superblock.wasPeerProvisional(peerId);
    }

    /**
     * Stages a peer's incarnation in place of the saved one, unless one that is as high is staged already. The peer is
     * acknowledged once it is visible.
     */
    public void recordPeer(long peerId, long incarnation, long bootId, boolean isProvisional) {
        if (!superblock.hasNotedPeer(peerId) || incarnation > superblock.notedPeerIncarnation(peerId)) {
            superblock.notePeer(peerId, incarnation, bootId, isProvisional);
        }
    }

    // Staged changes

    /** Any thread: whether there is work for {@link #saveStaged}. */
    public boolean hasStaged() {
        return superblock.hasNotes();
    }

    /** Any thread: makes the staged changes durable; false if there were none. */
    public boolean saveStaged() {
        return superblock.saveNotes();
    }

    /** Makes the staged changes that are now durable visible; false if none became so since the last call. */
    public boolean publishStaged() {
        boolean isNews = superblock.takeNotes() || hasPublished;
        hasPublished = false;
        return isNews;
    }

    /** For the simulator's and the tests' checks. */
    public Superblock inspect() {
        return superblock;
    }

    @Override
    public void close() {
        superblock.close();
    }
}
