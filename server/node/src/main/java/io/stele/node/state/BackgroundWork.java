package io.stele.node.state;

import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.Sweep;
import io.stele.machine.history.Compactor;
import io.stele.machine.history.Compactor.Urgency;
import io.stele.node.platform.BackgroundBudget;
import io.stele.node.platform.BackgroundBudget.Task;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.io.Fetch;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** Runs the sweep, relocation and the scrub on the node's thread, a short step at a time, within their budget. */
public final class BackgroundWork {
    /** What the rest of the node knows about the need for the sweep. */
    public enum Need {
        /** The log is being replayed after a start, and the member should serve soon. */
        REPLAY,
        USUAL,
        /** The disk, the quota, the history budget or a physical compaction waits for the space. */
        SPACE
    }

    /** Versions in one step of the sweep. */
    private static final int STEP_VERSIONS = 512;

    /** A step over long values takes long for few versions. After this time, the rest of the due work stays owed. */
    private static final long SWEEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    /** Pages in one step of a relocation. */
    private static final int STEP_PAGES = 8;

    /** How long the node may sleep while a task rests. */
    private static final long RESTING_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How often the store is polled for pages to relocate. */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A store that is not written to is purged once compacted versions take a 16th of it. */
    private static final int PURGED_SHARE = 16;

    private final BackgroundBudget budget;
    private final NanoClock clock;
    private final long growthWindowNs;
    private final BackgroundScrub scrub = new BackgroundScrub();
    private final Fetch sweepFetch = new Fetch();
    private PageStore store;
    private KeyIndex index;
    private StateMachine machine;
    private GrowthForecast forecast;
    private SweepPace pace;
    private long appliedIndex;
    private long nextPollNs;
    private boolean isSweeping;
    private boolean isRelocating;
    private boolean isScrubbing;

    /** {@code growthWindowNs}: see {@link GrowthForecast}. */
    public BackgroundWork(BackgroundBudget budget, NanoClock clock, long growthWindowNs) {
        this.budget = budget;
        this.clock = clock;
        this.growthWindowNs = growthWindowNs;
    }

    void restart(OpenState state) {
        long nowNs = clock.nanoTime();
        store = state.store();
        index = state.index();
        machine = state.machine();
        forecast = new GrowthForecast(growthWindowNs, machine.compactRevision(), nowNs);
        pace = new SweepPace(nowNs);
        store.expectGrowth(GrowthForecast.UNKNOWN);
        scrub.restart(store, nowNs);
        nextPollNs = nowNs;
    }

    /** Returns the work done. The scrub reports none, so that it only runs in duty cycles that happen anyway. */
    int doWork(boolean isDiskFull, Need need, long nowNs) {
        if (machine.appliedIndex() != appliedIndex) {
            appliedIndex = machine.appliedIndex();
            budget.onRequest(nowNs);
        }
        if (nowNs - nextPollNs >= 0) {
            nextPollNs = nowNs + POLL_INTERVAL_NS;
            poll(isDiskFull, nowNs);
        }
        isScrubbing = scrub.isInPass(nowNs);
        if (isScrubbing && budget.allows(Task.SCRUB, nowNs)) {
            long beginNs = clock.nanoTime();
            if (scrub.step(nowNs)) {
                budget.charge(Task.SCRUB, beginNs, clock.nanoTime());
            }
        }
        int workCount = index.doWork(nowNs); // uses no disk, and paces itself
        // A removal copies pages before it frees any. If they do not fit, the next checkpoint frees some.
        if (isDiskFull && !store.ensureSpace(Compactor.REMOVALS_PER_VERSION, 0)) {
            suspend();
            return workCount;
        }
        workCount += sweep(isDiskFull, need, nowNs);
        if (isRelocating && budget.allows(Task.RELOCATION, nowNs)) {
            long beginNs = clock.nanoTime();
            int pages = store.reclaim(isDiskFull ? 1 : STEP_PAGES);
            budget.charge(Task.RELOCATION, beginNs, clock.nanoTime());
            isRelocating = pages > 0 || store.pageCache().isReading();
            workCount += pages;
        }
        return workCount;
    }

    /** Takes the steps that the writes have paid for, or else one step if the sweep's share of the time allows it. */
    private int sweep(boolean isDiskFull, Need need, long nowNs) {
        Sweep sweep = machine.sweep();
        pace.update(sweep.appendedCount(), sweep.stretchCount(), nowNs);
        Urgency urgency = isDiskFull ? Urgency.SPACE_SHORT : need == Need.SPACE ? Urgency.PROMPT : pace.urgency(nowNs);
        isSweeping = sweep.hasWork(urgency);
        if (!isSweeping || need == Need.REPLAY) {
            pace.forgive();
        }
        boolean isDue = pace.dueWork() >= STEP_VERSIONS || budget.allows(Task.SWEEP, nowNs);
        if (!isSweeping || !isDue || sweepFetch.isWaiting()) {
            return 0;
        }
        int dueWork = isDiskFull ? 0 : pace.dueWork(); // the free space suffices for one step
        long beginNs = clock.nanoTime();
        int done = 0;
        do {
            if (!sweep.fetch(STEP_VERSIONS, urgency, sweepFetch)) {
                break;
            }
            done += sweep.doBackgroundWork(STEP_VERSIONS, urgency);
        } while (dueWork - done >= STEP_VERSIONS
                && clock.nanoTime() - beginNs < SWEEP_NS_MAX
                && sweep.hasWork(urgency));
        pace.onWork(done);
        budget.charge(Task.SWEEP, beginNs, clock.nanoTime());
        return done;
    }

    /** No task can proceed, so none needs a wake-up. */
    void suspend() {
        isSweeping = false;
        isRelocating = false;
        isScrubbing = false;
    }

    boolean isUnderWay() {
        return isSweeping || isRelocating || isScrubbing;
    }

    /** The time after which the node should wake up to continue; 0 if it need not. */
    long delayNs() {
        return isSweeping || isRelocating ? RESTING_SLEEP_NS : 0;
    }

    private void poll(boolean isDiskFull, long nowNs) {
        long growth = forecast.update(machine.sweep().appendedBytes(), machine.compactRevision(), nowNs);
        store.expectGrowth(isDiskFull ? 0 : growth);
        if (growth == 0 && machine.sweep().compactedBytes() * PURGED_SHARE > store.spaceUsed()) {
            machine.sweep().purgeCompacted();
        }
        isRelocating = true;
    }

    public BackgroundBudget budget() {
        return budget;
    }

    /** Bytes that the scrub has verified since the start. */
    public long scrubbedBytes() {
        return scrub.verifiedBytes();
    }

    public long scrubPassCount() {
        return scrub.passCount();
    }
}
