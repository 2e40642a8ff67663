package io.stele.node.state;

import io.stele.node.log.ReplicatedLog;
import io.stele.node.platform.CycleTime;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.wal.EntryView;
import java.util.Arrays;

/**
 * While the store is cold, prefetches the blocks that the next entries need, as soon as they are appended. The reads
 * overlap each other, the fsync and the replication. The dry run of an entry sees the state before the entries that
 * precede it; the blocks that those entries change are cached anyway.
 */
public final class EntryFetches {
    /** How far beyond the applied index entries get a dry run. */
    private static final int ENTRIES_MAX = 256;

    private final ReplicatedLog log;
    private final StateView state;
    private final CycleTime time;
    private final EntryView entry = new EntryView();
    private final Slot[] slots = new Slot[ENTRIES_MAX];

    /** The slot with the highest index; null if there is none. */
    private Slot newest;

    public EntryFetches(ReplicatedLog log, StateView state, CycleTime time) {
        this.log = log;
        this.state = state;
        this.time = time;
    }

    /** Does a dry run of the entries that are new or whose reads have ended; returns how many. */
    public int doWork() {
        if (log.appendedIndex() <= state.machine().appliedIndex()
                || !state.machine().isCold()) {
            return 0;
        }
        forgetReplacedEntries();
        long from = state.machine().appliedIndex() + 1;
        long to = Math.min(log.appendedIndex(), from + ENTRIES_MAX - 1);
        long beganNs = from > to ? 0 : time.source().nanoTime();
        int workCount = 0;
        for (long logIndex = from; logIndex <= to; logIndex++) {
            Slot slot = slot(logIndex);
            if (!slot.isReady && !slot.fetch.isWaiting() && slot.term >= 0) {
                dryRun(slot);
                workCount++;
                if (time.quota().isUsedUp(beganNs, time.source().nanoTime())) {
                    break;
                }
            }
        }
        return workCount;
    }

    /** Whether the next entry can be applied without waiting for the disk. */
    public boolean isReady(long logIndex) {
        if (!state.machine().isCold()) {
            return true;
        }
        forgetReplacedEntries();
        Slot slot = slot(logIndex);
        if (!slot.isReady && !slot.fetch.isWaiting()) {
            dryRun(slot);
        }
        return slot.isReady;
    }

    private void dryRun(Slot slot) {
        log.read(slot.logIndex, entry);
        boolean isAwaited = log.status().isLeader(); // the leader answers forwarded writes too
        slot.isReady = state.machine()
                .fetch(
                        slot.logIndex,
                        entry.type(),
                        entry.buffer(),
                        entry.offset(),
                        entry.length(),
                        isAwaited,
                        slot.fetch);
    }

    /** Another leader may have replaced entries. If the newest one has kept its term, so have all before it. */
    private void forgetReplacedEntries() {
        if (newest != null && log.termAt(newest.logIndex) != newest.term) {
            Arrays.fill(slots, null);
            newest = null;
        }
    }

    private Slot slot(long logIndex) {
        int at = (int) (logIndex % ENTRIES_MAX);
        if (slots[at] == null || slots[at].logIndex != logIndex) {
            slots[at] = new Slot(logIndex, log.termAt(logIndex));
            newest = newest == null || logIndex > newest.logIndex ? slots[at] : newest;
        }
        return slots[at];
    }

    private static final class Slot {
        final long logIndex;
        final long term;
        final Fetch fetch = Fetch.ofLogEntry();
        boolean isReady;

        Slot(long logIndex, long term) {
            this.logIndex = logIndex;
            this.term = term;
        }
    }
}
