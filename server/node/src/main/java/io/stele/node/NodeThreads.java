package io.stele.node;

import io.stele.node.platform.PacedIdleStrategy;
import io.stele.node.platform.ParkingIdleStrategy;
import io.stele.node.platform.ReaderThreads;
import io.stele.node.platform.Wakeable;
import io.stele.node.snapshot.BackupThread;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Runs a node's agents on threads of their own, and stops everything when one of them fails. */
public final class NodeThreads implements AutoCloseable {
    /** How long an agent stays awake without work: about as long as an fsync and its wake-up take. */
    public static final long YIELD_NS = TimeUnit.MICROSECONDS.toNanos(150);

    private static final long BACKGROUND_YIELD_NS = 0;
    private static final long SLEEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Keeps a failed agent from running again on half-updated state. */
    private final class Guarded implements Agent {
        private final Agent agent;
        private final Wakeable idle;
        private volatile boolean isEnding;

        Guarded(Agent agent, Wakeable idle) {
            this.agent = agent;
            this.idle = idle;
        }

        /** Stops the agent's work and keeps it awake, so that its thread notices the shutdown at once. */
        void end() {
            isEnding = true;
            idle.wake();
        }

        @Override
        public void onStart() {
            agent.onStart();
        }

        @Override
        public int doWork() {
            if (isEnding) {
                return 1;
            }
            try {
                return agent.doWork();
            } catch (Exception | Error e) {
                failStop.accept(agent.roleName(), e);
                throw new AgentTerminationException(e);
            }
        }

        @Override
        public void onClose() {
            agent.onClose();
        }

        @Override
        public String roleName() {
            return agent.roleName();
        }
    }

    /** Stops each thread, in reverse order of starting. */
    private final ArrayDeque<AutoCloseable> ends = new ArrayDeque<>();

    private final BiConsumer<String, Throwable> failStop;

    /** Null without continuous backup. */
    private final BackupThread backup;

    /**
     * Starts the threads.
     *
     * @param nodeIdle how the node's agent waits; it also knows how to be woken
     * @param dedicated whether the sync agent has a core to spin on
     */
    public <T extends IdleStrategy & Wakeable> NodeThreads(
            Node node, T nodeIdle, boolean dedicated, BiConsumer<String, Throwable> failStop) {
        this.failStop = (agent, cause) -> {
            try {
                node.saveLostFiles();
            } finally {
                failStop.accept(agent, cause);
            }
        };
        ParkingIdleStrategy syncIdle = new ParkingIdleStrategy(YIELD_NS, SLEEP_NS_MAX);
        PacedIdleStrategy checkpointIdle = new PacedIdleStrategy(
                new ParkingIdleStrategy(BACKGROUND_YIELD_NS, SLEEP_NS_MAX),
                node.checkpointAgent().pace());
        PacedIdleStrategy spaceIdle = new PacedIdleStrategy(
                new ParkingIdleStrategy(BACKGROUND_YIELD_NS, SLEEP_NS_MAX),
                node.spaceAgent().pace());
        Wakeable syncWaker = dedicated ? Wakeable.NEVER_ASLEEP : syncIdle;
        node.wakers(nodeIdle, syncWaker, checkpointIdle, spaceIdle);
        ParkingIdleStrategy writerIdle = new ParkingIdleStrategy(BACKGROUND_YIELD_NS, SLEEP_NS_MAX);
        node.writerAgent().wakers(nodeIdle, writerIdle);
        backup = node.backupAgent() == null ? null : new BackupThread(node.backupAgent());
        if (backup != null) {
            node.backupFeed().wakers(nodeIdle, backup.waker());
            ends.addFirst(backup);
            backup.start();
        }
        ReaderThreads readers = new ReaderThreads(nodeIdle, this.failStop);
        node.readers(readers);
        ends.addFirst(readers);
        start(node.syncAgent(), dedicated ? new BusySpinIdleStrategy() : syncIdle, syncWaker);
        start(node.checkpointAgent(), checkpointIdle, checkpointIdle);
        start(node.spaceAgent(), spaceIdle, spaceIdle);
        start(node.writerAgent(), writerIdle, writerIdle);
        start(node.nodeAgent(), nodeIdle, nodeIdle);
    }

    /** Gives continuous backup a few seconds to write the last entries; call it before {@link #close}. */
    public void finishBackup() {
        if (backup != null) {
            backup.finish();
        }
    }

    private void start(Agent agent, IdleStrategy idle, Wakeable waker) {
        Guarded guarded = new Guarded(agent, waker);
        AgentRunner runner = new AgentRunner(idle, e -> failStop.accept(agent.roleName(), e), null, guarded);
        ends.addFirst(() -> {
            guarded.end();
            runner.close(0, null);
        });
        AgentRunner.startOnThread(runner);
    }

    /**
     * Stops the threads, the node's first, so that the others get no new work. Waits without interrupting them, because
     * interrupting a thread during an fsync closes the file.
     */
    @Override
    public void close() {
        CloseHelper.closeAll(ends);
    }
}
