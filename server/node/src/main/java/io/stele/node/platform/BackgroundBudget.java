package io.stele.node.platform;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The budget for all background work. Each task gets a share of the time: after a step it rests until its share holds
 * again. Steps are measured by the clock, so waiting for the disk counts like using the CPU, and a cold page cache
 * needs no rule of its own. No share is 0, so every task finishes under any load.
 *
 * <p>A task gets all of the time only on an idle node. Between the requests of a light load it gets a tenth, because a
 * request that arrives during a step waits for its end, and because the node shares its cores with other threads.
 *
 * <p>The tasks run on the node's thread. Checkpoints have a thread and a {@link DiskPace} of their own.
 */
public final class BackgroundBudget {
    /** A node is busy until it had no foreground work for this long; shorter gaps are waits for the disk or clients. */
    private static final long BUSY_FOR_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A node that is not busy is idle once it had no request and applied no entry for this long. */
    private static final long IDLE_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    /** The share of a task while the node is neither busy nor idle. */
    private static final int LIGHT_PERCENT = 10;

    /** A task may save up its unused share for this long, so that short steps need not sleep one by one. */
    private static final long CREDIT_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The tasks, with their shares while the node is busy and idle, and the shortest and longest rest. */
    public enum Task {
        /** Removes compacted versions. It takes further steps for the versions that writes add: see SweepPace. */
        SWEEP(5, 100, 0, 1_000),
        /** Converts, packs and moves pages and values. It only returns space, so it can wait. */
        RELOCATION(5, 100, 0, 1_000),
        /** Verifies unused data. The shortest rest limits what it reads from the disk. */
        SCRUB(1, 1, 25, 10_000),
        /** Copies the state for a backup's snapshot. The log is backed up meanwhile, so it can take its time. */
        BACKUP(3, 100, 0, 1_000);

        private final int busyPercent;
        private final int idlePercent;
        private final long restNsMin;
        /** A process pause during a step must not suspend the task for long. */
        private final long restNsMax;

        Task(int busyPercent, int idlePercent, long restMsMin, long restMsMax) {
            this.busyPercent = busyPercent;
            this.idlePercent = idlePercent;
            restNsMin = TimeUnit.MILLISECONDS.toNanos(restMsMin);
            restNsMax = TimeUnit.MILLISECONDS.toNanos(restMsMax);
        }
    }

    private final Map<Task, Account> accounts = new EnumMap<>(Task.class);
    private long lastForegroundNs;
    private long lastRequestNs;

    public BackgroundBudget(long nowNs) {
        lastForegroundNs = nowNs;
        lastRequestNs = nowNs;
        for (Task task : Task.values()) {
            accounts.put(task, new Account(nowNs));
        }
    }

    public void onForegroundWork(long nowNs) {
        lastForegroundNs = nowNs;
    }

    /** The node has received a request or applied an entry. Heartbeats do not count. */
    public void onRequest(long nowNs) {
        lastRequestNs = nowNs;
    }

    /** The share of the time that the task may take now. */
    public int percent(Task task, long nowNs) {
        if (isBusy(nowNs)) {
            return task.busyPercent;
        }
        return nowNs - lastRequestNs < IDLE_AFTER_NS ? Math.min(LIGHT_PERCENT, task.idlePercent) : task.idlePercent;
    }

    /** Whether the task may take a step. */
    public boolean allows(Task task, long nowNs) {
        return nowNs - accounts.get(task).dueNs >= 0 || percent(task, nowNs) == 100;
    }

    /** The task has taken a step. */
    public void charge(Task task, long beginNs, long endNs) {
        Account account = accounts.get(task);
        boolean isDebtForgiven = account.dueNs - beginNs > 0; // the node is idle, or writes have paid
        long creditNs = isDebtForgiven ? 0 : Math.min(beginNs - account.dueNs, CREDIT_NS);
        account.dueNs = endNs - creditNs + restNs(task, endNs - beginNs, beginNs);
        if (isBusy(beginNs)) {
            lastForegroundNs += endNs - beginNs; // requests may have arrived during the step
        }
    }

    /** Accounts for a step, and returns how long the task has to rest after it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // each account has one writer
    private long restNs(Task task, long stepNs, long nowNs) {
        accounts.get(task).usedNs += stepNs;
        int percent = percent(task, nowNs);
        return Math.max(task.restNsMin, Math.min(task.restNsMax, stepNs * (100 - percent) / percent));
    }

    /** The time that the task has taken since the start. */
    public long usedNs(Task task) {
        return accounts.get(task).usedNs;
    }

    private boolean isBusy(long nowNs) {
        return nowNs - lastForegroundNs < BUSY_FOR_NS;
    }

    private static final class Account {
        long dueNs;
        volatile long usedNs;

        Account(long nowNs) {
            dueNs = nowNs;
        }
    }
}
