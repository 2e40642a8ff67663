package io.stele.node.state;

import io.stele.machine.history.Compactor.Urgency;
import java.util.concurrent.TimeUnit;

/**
 * Ties the sweep to the writes. Each version that is added owes the sweep some work, so removing keeps up with writing
 * at any load. While versions keep coming, the sweep also gathers several compactions into one stretch.
 */
final class SweepPace {
    /** A version is walked once and removed once. Twice that work lets the sweep catch up with a backlog. */
    private static final int WORK_PER_VERSION = 4;

    /** Bounds a duty cycle after a mass deletion, or after a wait for the disk. The rest stays owed. */
    private static final int WORK_PER_CYCLE_MAX = 16 * 1024;

    /** A stretch waits for further compactions until this long after the previous stretch. */
    private static final long STRETCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** Without a new version for this long, no further compaction is expected. */
    private static final long QUIET_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    private long appendedCount;
    private long appendedNs;
    private long stretchCount;
    private long stretchEndNs;
    private long owedWork;

    SweepPace(long nowNs) {
        appendedNs = nowNs - QUIET_AFTER_NS;
        stretchEndNs = nowNs - STRETCH_INTERVAL_NS;
    }

    /** Takes the counts of the state machine, once a duty cycle. */
    void update(long newAppendedCount, long newStretchCount, long nowNs) {
        if (newAppendedCount != appendedCount) {
            owedWork += (newAppendedCount - appendedCount) * WORK_PER_VERSION;
            appendedCount = newAppendedCount;
            appendedNs = nowNs;
        }
        if (newStretchCount != stretchCount) {
            stretchCount = newStretchCount;
            stretchEndNs = nowNs;
        }
    }

    /** The urgency while nothing waits for the space. */
    Urgency urgency(long nowNs) {
        boolean expectsMore = nowNs - appendedNs < QUIET_AFTER_NS && nowNs - stretchEndNs < STRETCH_INTERVAL_NS;
        return expectsMore ? Urgency.DEFERRED : Urgency.PROMPT;
    }

    /** The versions that the sweep should walk or remove in this duty cycle. */
    int dueWork() {
        return (int) Math.min(owedWork, WORK_PER_CYCLE_MAX);
    }

    void onWork(int count) {
        owedWork = Math.max(0, owedWork - count);
    }

    /** The versions so far owe nothing. */
    void forgive() {
        owedWork = 0;
    }
}
