package io.stele.storage.page.access;

import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageCachePolicy;

/**
 * Finds the blocks that an operation needs and the page cache lacks, without waiting for the disk. Node thread.
 *
 * <p>A dry run does an operation's lookups, and changes nothing. A lookup that meets an uncached block ends there, and
 * a reader thread reads the block. The caller asks again when those reads have ended, and executes its operation once
 * nothing is missing. The operation does not depend on its dry run: a block that the dry run overlooked, or that has
 * been evicted since, only makes the node thread wait. A cursor that a dry run has used must seek again.
 *
 * <p>When each kind of work gets a dry run, and what happens while it waits:
 *
 * <ul>
 *   <li>Get, read-only transaction, first slice of a list or label query: Before it begins. It is parked, then
 *       authorized again, and reads the state of that moment. Later requests of its connection may overtake it.
 *   <li>Later slices: Before each one. After a miss, eight slices are read ahead. The read keeps its revision.
 *   <li>Log entry, also in a WAL replay: From its append on, up to 256 entries ahead. The reads overlap the fsync.
 *       Entries apply in order, so later ones wait.
 *   <li>Watch events from the history, previous values: Each batch. The watchers' cursor stays.
 *   <li>Sweep, relocation, scrub: Each step. The task pauses.
 *   <li>Snapshot, backup, {@code HashKV}: About 4 MiB ahead ({@code ScanReadAhead}). The transfer pauses.
 * </ul>
 *
 * <p>The reads of log entries go first, and clients take turns: see {@code ReadOrder}.
 */
public final class DryRun {
    /**
     * After so many dry runs the operation runs anyway, and waits for the disk. It needs more blocks than stay cached,
     * or a long chain of them.
     */
    public static final int ROUNDS_MAX = 64;

    private final Pages pages;
    private final PageCachePolicy cache;

    public DryRun(Pages pages) {
        this.pages = pages;
        cache = pages.cache();
    }

    /** Whether operations need a dry run. While the store is warm they have none, and pay nothing. */
    public boolean isCold() {
        return cache.sampleIfDue();
    }

    /** Likewise for a long operation that began warm, and may have waited for the disk since. Costs a system call. */
    public boolean hasTurnedCold() {
        return !cache.isCold() && cache.sample();
    }

    /** A positive number. A page that a dry run has found cached counts as cached until this number changes. */
    public long generation() {
        return cache.generation();
    }

    /** Returns true if the operation should run now, and false if it should wait for {@code fetch}. */
    public boolean run(Fetch fetch, Runnable lookups) {
        if (fetch.isWaiting()) {
            return false;
        }
        if (!isCold() || fetch.roundCount >= ROUNDS_MAX || (fetch.roundCount > 0 && fetch.isComplete)) {
            fetch.roundCount = 0;
            return true;
        }
        boolean isCached = runAlways(fetch, lookups);
        if (!isCached) {
            cache.onMiss();
        }
        return isCached;
    }

    /** Runs on a warm store too, and does not make it cold. */
    public boolean runAlways(Fetch fetch, Runnable lookups) {
        fetch.isComplete = true;
        pages.residency().begin(fetch);
        try {
            attempt(lookups);
        } finally {
            pages.residency().end();
            cache.reads().dispatch();
        }
        fetch.roundCount = fetch.isWaiting() ? fetch.roundCount + 1 : 0;
        return !fetch.isWaiting();
    }

    /** Within a dry run: runs a lookup on which the next ones do not depend. False if it ended at an uncached block. */
    public boolean attempt(Runnable lookup) {
        try {
            lookup.run();
            return true;
        } catch (NotCached e) {
            pages.residency().fetch().isComplete = false;
            return false;
        }
    }

    /** Within a dry run: whether the operation has to wait anyway, so that it may as well look further ahead. */
    public boolean hasMissed() {
        Fetch fetch = pages.residency().fetch();
        fetch.isComplete &= !fetch.isWaiting(); // the dry run may take another path than the operation will
        return fetch.isWaiting();
    }

    /** Within a dry run: asks for another dry run after a wait, because the operation may then take another path. */
    public void repeatAfterWait() {
        pages.residency().fetch().isComplete = false;
    }

    /** Within a dry run: whether this round takes no more reads. */
    public boolean isFull() {
        return cache.reads().isFull(pages.residency().fetch()) && hasMissed();
    }
}
