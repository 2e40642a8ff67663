package io.stele.node.log;

import io.stele.node.platform.Wakeable;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.SavedCommit;
import io.stele.storage.wal.Wal;

/**
 * Makes the commit index durable before a change of membership or access is applied. A restarted member applies its log
 * up to that index by itself, so it needs no leader to return to the last such change that a client has seen.
 *
 * <p>The index at which a new member has caught up is saved too, so that no restart takes it back to an earlier state.
 *
 * <p>An expiry of tokens starts a save too, but does not wait for it: there can be one each second, no client gets a
 * reply to it, and all writes would wait behind it.
 */
public final class DurableCommit {
    private final MemberMetadata metadata;
    private final Wal wal;
    private final SyncAgent sync;
    private final Wakeable spaceAgent;
    private final AuthFloor authFloor;

    /** What the superblock has, or will have after the next save. */
    private SavedCommit staged;

    private long awaitedIndex;
    private boolean isCatchingUp;

    DurableCommit(MemberMetadata metadata, Wal wal, long appliedIndex, SyncAgent sync, Wakeable spaceAgent) {
        this.metadata = metadata;
        this.wal = wal;
        this.sync = sync;
        this.spaceAgent = spaceAgent;
        staged = recover(metadata, wal, appliedIndex);
        authFloor = new AuthFloor(wal, appliedIndex, staged.coversAccess() ? staged.logIndex() : wal.lastIndex());
    }

    /** The saved commit index, unless the member has lost the log that it refers to. */
    static SavedCommit recover(MemberMetadata metadata, Wal wal, long appliedIndex) {
        SavedCommit saved = metadata.commit();
        boolean isHeld = saved.logIndex() <= appliedIndex || wal.term(saved.logIndex()) == saved.term();
        return isHeld && !metadata.hasVoteFloor() ? saved : SavedCommit.UNKNOWN;
    }

    AuthFloor authFloor() {
        return authFloor;
    }

    /**
     * Starts the save that an entry needs, and returns whether the entry may be applied now. If not, the sync agent
     * wakes the node when it may.
     *
     * @param committedTo the last entry that is committed, and durable here. One save covers all changes up to it.
     */
    public boolean prepare(long logIndex, EntryView entry, long committedTo) {
        EntryEffect effect = EntryEffect.of(entry);
        if (effect == EntryEffect.NONE) {
            return true;
        }
        if (logIndex > staged.logIndex()) {
            long term = wal.term(committedTo);
            stage(new SavedCommit(committedTo, term, authFloor.isReachedBy(committedTo, term)));
        }
        if (staged.equals(metadata.commit())) {
            return true;
        }
        if (effect == EntryEffect.TOKEN_EXPIRY) {
            spaceAgent.wake();
            return true;
        }
        if (awaitedIndex != logIndex) {
            awaitedIndex = logIndex;
            sync.requestSave();
        }
        return false;
    }

    /**
     * For a member whose log is empty or damaged. The mark is saved with its first term, and so before any entry, or
     * at the latest with the end of its vote floor.
     */
    void beginCatchUp() {
        metadata.stageCatchingUp(true);
        isCatchingUp = true;
    }

    /** False from {@link #beginCatchUp} until {@link #onCaughtUp} is durable, also across restarts. */
    public boolean hasCaughtUp() {
        return !isCatchingUp && !metadata.isCatchingUp();
    }

    /** The member has applied all that a read index showed to be committed, up to this entry. */
    public void onCaughtUp(long logIndex, long term) {
        if (logIndex > staged.logIndex()) {
            stage(new SavedCommit(logIndex, term, authFloor.isReachedBy(logIndex, term)));
        }
        isCatchingUp = false;
        metadata.stageCatchingUp(false);
        sync.requestSave();
    }

    /** Call before the vote floor is cleared: the member may have enforced any entry that the repair brought back. */
    void onLogRepaired(long term) {
        authFloor.moveTo(wal.lastIndex(), term);
        stage(new SavedCommit(staged.logIndex(), staged.term(), false));
    }

    private void stage(SavedCommit commit) {
        staged = commit;
        metadata.stageCommit(commit);
    }
}
