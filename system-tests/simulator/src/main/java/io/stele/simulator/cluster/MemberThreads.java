package io.stele.simulator.cluster;

import io.stele.node.sim.SimThread;
import io.stele.simulator.cluster.DiskDelay.Calls;
import io.stele.simulator.cluster.check.TrackedMember;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Decides when each thread of one member may run. A thread waits during a pause, for its syncs and for a slow disk. */
final class MemberThreads {
    private static final class ThreadState {
        private final int slot;

        /** Until when the thread waits for syncs of the {@link Environment}. */
        private long syncingUntilNs;

        /** The syncs that the thread has waited for ahead of its next step. */
        private int begunSyncs;

        ThreadState(int slot) {
            this.slot = slot;
        }
    }

    final DiskDelay delay = new DiskDelay();
    private final ClusterRun run;
    private final TrackedMember member;
    private final SplittableRandom random;
    private final Map<SimThread, ThreadState> threads = new EnumMap<>(SimThread.class);
    private long pausedUntilNs;

    /** The disk's syncs that have been charged to a thread. */
    private long chargedSyncs;

    /** What the syncs of the current turn have taken. */
    private long blockedNs;

    MemberThreads(ClusterRun run, TrackedMember member, SplittableRandom random) {
        this.run = run;
        this.member = member;
        this.random = random;
    }

    void add(SimThread thread, Scheduler.Turn turn) {
        threads.put(thread, new ThreadState(run.scheduler.add(turn)));
    }

    /** Schedules the thread's next turn for this time, unless it has an earlier one. */
    void wake(SimThread thread, long timeNs) {
        run.scheduler.sooner(threads.get(thread).slot, timeNs);
    }

    /** Schedules a duty cycle of the node, because input has arrived. */
    void wakeNode(long timeNs) {
        if (member.isUp()) {
            wake(SimThread.NODE, timeNs);
        }
    }

    /** Replaces the time of the thread's next turn. */
    void schedule(SimThread thread, long timeNs) {
        run.scheduler.set(threads.get(thread).slot, timeNs);
    }

    boolean isScheduled(SimThread thread) {
        return run.scheduler.timeOf(threads.get(thread).slot) != Scheduler.NEVER;
    }

    /** A new process does not inherit the pause or the disk delay of the previous one. */
    void onStarting() {
        delay.end();
        pausedUntilNs = 0;
    }

    /** No thread runs until the syncs of the recovery have returned. */
    void onOpened() {
        threads.forEach((thread, state) -> {
            state.begunSyncs = 0;
            endTurn(thread);
        });
    }

    void onEnded() {
        threads.keySet().forEach(thread -> schedule(thread, Scheduler.NEVER));
    }

    void pause(long untilNs) {
        pausedUntilNs = untilNs;
    }

    /** Blocks only the node thread, as a sync does. */
    void stallNode(long untilNs) {
        ThreadState node = threads.get(SimThread.NODE);
        node.syncingUntilNs = Math.max(node.syncingUntilNs, untilNs);
    }

    /** Ends a pause, a disk delay and all waits for syncs. */
    void resume() {
        pausedUntilNs = 0;
        delay.end();
        threads.forEach((thread, state) -> {
            state.syncingUntilNs = 0;
            if (member.isUp()) {
                wake(thread, run.time.nanoTime());
            }
        });
    }

    boolean isProcessPaused() {
        return pausedUntilNs > run.time.nanoTime();
    }

    /** Whether the process is paused, or the node thread waits for a sync. */
    boolean isNodeBlocked() {
        return isProcessPaused() || threads.get(SimThread.NODE).syncingUntilNs > run.time.nanoTime();
    }

    boolean isDiskStalled() {
        return delay.isActive(run.time.nanoTime());
    }

    /** Whether the thread must wait for a pause or a sync to end. If so, its turn is scheduled for that time. */
    boolean postpones(SimThread thread) {
        return postponesTo(thread, pausedUntilNs) || postponesTo(thread, threads.get(thread).syncingUntilNs);
    }

    /** Likewise for a thread that also waits while these calls to the disk are slow. */
    boolean postpones(SimThread thread, Calls calls) {
        return postpones(thread) || postponesTo(thread, delay.endOfCallNs(calls, run.time.nanoTime()));
    }

    /** Makes a thread wait for syncs before its step, so that the result is not durable or visible any earlier. */
    boolean postponesForSyncs(SimThread thread, int count) {
        ThreadState state = threads.get(thread);
        if (state.begunSyncs >= count) {
            return false;
        }
        state.begunSyncs = count;
        state.syncingUntilNs = run.time.nanoTime() + run.environment.syncsNs(member.number, count, random);
        return postponesTo(thread, state.syncingUntilNs);
    }

    /** The thread takes the step that it has waited for. {@link #endTurn} does not charge these syncs again. */
    void onAwaitedStep(SimThread thread, int awaitedSyncs) {
        threads.get(thread).begunSyncs = 0;
        chargedSyncs += awaitedSyncs;
    }

    void beginTurn() {
        chargedSyncs = member.disk.syncCount();
        blockedNs = 0;
    }

    /** How long the running thread has waited for syncs in this turn. What it sends now leaves that much later. */
    long blockedNs() {
        blockedNs += run.environment.syncsNs(member.number, member.disk.syncCount() - chargedSyncs, random);
        chargedSyncs = member.disk.syncCount();
        return blockedNs;
    }

    /** Blocks the thread for as long as the syncs of its turn take. */
    void endTurn(SimThread thread) {
        threads.get(thread).syncingUntilNs = run.time.nanoTime() + blockedNs();
    }

    private boolean postponesTo(SimThread thread, long untilNs) {
        boolean waits = untilNs > run.time.nanoTime();
        if (waits) {
            schedule(thread, untilNs);
        }
        return waits;
    }
}
