package io.stele.node.snapshot;

import io.stele.backup.agent.BackupAgent;
import io.stele.node.platform.ParkingIdleStrategy;
import io.stele.node.platform.Wakeable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link BackupAgent}. The thread is a daemon, and no method waits for it without a deadline. */
public final class BackupThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupThread.class);
    private static final long SLEEP_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long FINISH_NS_MAX = TimeUnit.SECONDS.toNanos(3);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long JOIN_MS_MAX = 200;

    private final BackupAgent agent;
    private final ParkingIdleStrategy idle = new ParkingIdleStrategy(0, SLEEP_NS_MAX);
    private final Thread thread = new Thread(this::run, "stele-backup");
    private volatile boolean isClosed;

    public BackupThread(BackupAgent agent) {
        this.agent = agent;
        thread.setDaemon(true);
    }

    public Wakeable waker() {
        return idle;
    }

    public void start() {
        thread.start();
    }

    /** Backs up the last writes, if that is quick. The node's thread must still be running. */
    public void finish() {
        agent.finish();
        idle.wake();
        long deadlineNs = System.nanoTime() + FINISH_NS_MAX;
        while (!agent.isFinished()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                LOG.warn("backup: stopping before the last writes are backed up; they follow after the next start");
                return;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(JOIN_MS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!isClosed) {
            int workCount = agent.doWork();
            idle.sleepAtMost(agent.dueNs(SLEEP_NS_MAX));
            idle.idle(workCount);
        }
        agent.close();
    }
}
