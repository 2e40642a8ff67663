package io.stele.simulator.cluster.check;

import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Tracks one member's log across restarts: the terms of its entries, and how many of them are durable, byte for byte,
 * on its simulated disk.
 */
public final class LogTracker {
    /** Receives the changes of a log. */
    interface Listener {
        void onEntry(long logIndex, EntryView entry, long previousTerm);

        /** The entries after {@code lastKept} were truncated. */
        void onCut(long lastKept, long lastBefore);
    }

    private final EntryView view = new EntryView();
    private long[] terms = new long[256];
    private long first = 1;
    private long last;
    private long durableTo;
    private long acknowledgedTo;
    private long epoch;

    /** Where the last entry that was found on the disk ends. */
    private DirectBuffer segment;

    private int segmentDurableTo;

    /**
     * Entries lost to corruption, until the repair is complete. A leader may still count their acknowledgements. That
     * is safe, because the member's vote floor keeps it from electing a shorter log.
     */
    private final LongHashSet lost = new LongHashSet();

    /** Reports the changes since the previous call. */
    void observe(Wal wal, Listener listener) {
        long kept = keptOf(wal);
        boolean startsOver = kept < wal.firstIndex() - 1 || wal.firstIndex() > last + 1;
        if (kept < last && !startsOver) {
            listener.onCut(kept, last);
        }
        if (startsOver) {
            kept = wal.firstIndex() - 1;
        }
        first = wal.firstIndex();
        durableTo = Math.max(Math.min(durableTo, kept), first - 1);
        acknowledgedTo = Math.min(acknowledgedTo, kept);
        for (long logIndex = kept + 1; logIndex <= wal.lastIndex(); logIndex++) {
            boolean isThere = wal.read(logIndex, view);
            assert isThere;
            put(logIndex, view.term());
            listener.onEntry(logIndex, view, wal.term(logIndex - 1));
        }
        last = wal.lastIndex();
    }

    /**
     * Advances the durable index from the disk's content. An entry counts only if everything before it in its segment
     * is durable too, such as the record that restarts the log, because recovery could not reach it otherwise. Earlier
     * segments were synced first.
     */
    void observeDisk(Wal wal, SimDisk disk) {
        while (durableTo < last && wal.read(durableTo + 1, view)) {
            int from = view.buffer() == segment ? segmentDurableTo : 0;
            int end = view.offset() + view.length();
            if (!disk.isDurable(view.buffer(), from, end - from)) {
                return;
            }
            segment = view.buffer();
            segmentDurableTo = end;
            durableTo++;
        }
    }

    /** A clean stop has synced the whole log. */
    public void onAllSynced() {
        durableTo = last;
    }

    /** Between duty cycles, the WAL has applied every truncation that Raft has made. */
    void onMoved(long newEpoch) {
        epoch = newEpoch;
    }

    /**
     * The process ends, possibly during a truncation that may or may not have reached the disk.
     *
     * @param lastEpoch Raft's count of truncations
     * @param keptTo the durable index after the truncation
     */
    void onEnding(long lastEpoch, long keptTo) {
        if (isTruncating(lastEpoch)) {
            durableTo = Math.min(durableTo, Math.max(keptTo, first - 1));
            acknowledgedTo = Math.min(acknowledgedTo, durableTo);
        }
    }

    /** Whether Raft, now at this log epoch, has truncated the log in the current duty cycle. */
    public boolean isTruncating(long raftEpoch) {
        return raftEpoch != epoch;
    }

    /** The process has ended, so unsynced entries may be lost. */
    void onEnded() {
        last = durableTo;
    }

    /** The member acknowledged this entry to a leader. */
    void onAcknowledged(long logIndex) {
        acknowledgedTo = Math.max(acknowledgedTo, logIndex);
    }

    /** The last acknowledged entry that no leader has replaced. */
    public long acknowledgedTo() {
        return acknowledgedTo;
    }

    /** The last tracked entry that the WAL still holds. Older, overwritten entries may follow it there. */
    public long keptOf(Wal wal) {
        long kept = Math.min(last, wal.lastIndex());
        while (kept >= wal.firstIndex() && wal.term(kept) != term(kept)) {
            kept--;
        }
        return kept;
    }

    /** Records which entries corruption has removed. */
    public void onLost(Wal wal) {
        // An old image may begin with entries that a snapshot has skipped since, so it is tracked anew.
        long kept = wal.firstIndex() < first ? wal.firstIndex() - 1 : keptOf(wal);
        for (long logIndex = Math.max(kept + 1, first); logIndex <= durableTo; logIndex++) {
            lost.add(RaftChecks.key(logIndex, term(logIndex)));
        }
        last = Math.min(last, Math.max(kept, wal.firstIndex() - 1));
        durableTo = Math.min(durableTo, last);
        acknowledgedTo = Math.min(acknowledgedTo, last);
    }

    /** The corruption has been repaired. */
    public void onRepaired() {
        lost.clear();
    }

    private void put(long logIndex, long term) {
        if (logIndex >= terms.length) {
            terms = Arrays.copyOf(terms, (int) Math.max(2L * terms.length, logIndex + 1));
        }
        terms[(int) logIndex] = term;
    }

    /** Term of an entry of the log as last seen. */
    long term(long logIndex) {
        return logIndex < terms.length ? terms[(int) logIndex] : 0;
    }

    long first() {
        return first;
    }

    long last() {
        return last;
    }

    public long durableTo() {
        return durableTo;
    }

    /** Whether the disk holds this entry, or a state that contains it, or did so before it was damaged. */
    boolean holds(long logIndex, long term) {
        return logIndex < first
                || (logIndex <= durableTo && term(logIndex) == term)
                || lost.contains(RaftChecks.key(logIndex, term));
    }
}
