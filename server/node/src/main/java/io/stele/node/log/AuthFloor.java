package io.stele.node.log;

import io.stele.machine.MachineView;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;

/**
 * The last log entry that may have restricted access before this process started.
 * Until the member has applied that entry again, its state must not decide on a client's access.
 *
 * <p>The entry is within the {@link DurableCommit}, so the wait ends with the replay. Only a member that has lost log
 * entries, that an older release ran last, or that crashed just as tokens expired, needs a leader to reach it.
 */
public final class AuthFloor {

    private long logIndex;
    private long term;

    /** {@code enforcedIndex}: the last entry that the member may have enforced, apart from expiries of tokens. */
    AuthFloor(Wal wal, long appliedIndex, long enforcedIndex) {
        EntryView entry = new EntryView();
        for (long next = appliedIndex + 1; next <= wal.lastIndex(); next++) {
            EntryEffect effect = wal.read(next, entry) ? EntryEffect.of(entry) : EntryEffect.NONE;
            if (next <= enforcedIndex ? effect.mayRestrictAccess() : effect == EntryEffect.TOKEN_EXPIRY) {
                moveTo(next, entry.term());
            }
        }
    }

    /** Also for entries that the member has lost: any of them may have been an auth change. */
    void moveTo(long newIndex, long newTerm) {
        logIndex = newIndex;
        term = newTerm;
    }

    public boolean isReachedBy(MachineView machine) {
        return logIndex == 0 || isReachedBy(machine.appliedIndex(), machine.appliedTerm());
    }

    /** A committed entry of a later term shows that the floor's entry comes before it, or was overwritten. */
    boolean isReachedBy(long committedIndex, long committedTerm) {
        return committedIndex >= logIndex || committedTerm > term;
    }

    /** The member has applied all that a read index showed to be committed. */
    public void clear() {
        moveTo(0, 0);
    }
}
