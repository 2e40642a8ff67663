package io.stele.simulator.cluster;

import static io.stele.node.sim.SimThread.CHECKPOINT;
import static io.stele.node.sim.SimThread.SPACE;
import static io.stele.node.sim.SimThread.SYNC;
import static io.stele.node.sim.SimThread.WRITER;
import static io.stele.simulator.SimTime.MS_NS;

import io.stele.node.Node;
import io.stele.node.sim.SimThread;
import io.stele.simulator.cluster.DiskDelay.Calls;
import io.stele.simulator.cluster.check.TrackedMember;
import java.util.SplittableRandom;

/** Steps the agents that write one member's disk: the sync, space, checkpoint and value writer agents. */
final class DiskAgents {
    private static final long PAGES_PERIOD_NS = 20 * MS_NS;
    private static final long WRITER_PERIOD_NS = 500 * MS_NS;
    private static final int SUPERBLOCK_SYNCS = 2;

    private final ClusterRun run;
    private final TrackedMember member;
    private final MemberThreads threads;
    private final SplittableRandom random;
    private long appendedPosition;

    /** -1 while no term or vote is being saved. */
    private long voteSaveBeganNs = -1;

    private long voteSaveNs;

    DiskAgents(ClusterRun run, TrackedMember member, MemberThreads threads, SplittableRandom random) {
        this.run = run;
        this.member = member;
        this.threads = threads;
        this.random = random;
    }

    void onOpened(long nowNs) {
        appendedPosition = -1;
        threads.schedule(SYNC, nowNs + run.options.fsyncNs);
        threads.schedule(CHECKPOINT, nowNs + random.nextLong(PAGES_PERIOD_NS));
        threads.schedule(WRITER, nowNs + WRITER_PERIOD_NS);
        threads.schedule(SPACE, nowNs);
    }

    /** Wakes the agents for which the node's duty cycle has left work. Returns whether it appended to the WAL. */
    boolean afterCycle(long nowNs) {
        Node node = member.node();
        boolean hasAppended = node.log().appendedPosition() != appendedPosition;
        appendedPosition = node.log().appendedPosition();
        if (hasAppended || node.syncAgent().isSavePending()) {
            wakeSync();
        }
        if (node.log().wantsWork()) {
            threads.wake(SPACE, nowNs + run.options.fsyncNs);
        }
        return hasAppended;
    }

    /** How long this member's last save of a term or vote took, or has taken so far. */
    long voteSaveNs() {
        return voteSaveBeganNs < 0 ? voteSaveNs : run.time.nanoTime() - voteSaveBeganNs;
    }

    void stepSync() {
        timeVoteSave();
        if (!member.isUp() || threads.postpones(SYNC, Calls.WAL_SYNCS)) {
            return;
        }
        var agent = member.node().syncAgent();
        if (agent.hasWork() && threads.postponesForSyncs(SYNC, agent.isSavePending() ? SUPERBLOCK_SYNCS : 1)) {
            return;
        }
        threads.onAwaitedStep(SYNC, 0);
        if (member.host.step(SYNC) > 0) {
            timeVoteSave();
            threads.wakeNode(run.time.nanoTime());
        }
        if (member.node().syncAgent().hasWork()) {
            wakeSync();
        }
    }

    void stepSpace() {
        if (!member.isUp() || threads.postpones(SPACE, Calls.CHECKPOINTS)) {
            return;
        }
        boolean savesSuperblock = member.node().superblock().hasNotes();
        if (!savesSuperblock || !threads.postponesForSyncs(SPACE, SUPERBLOCK_SYNCS)) {
            threads.onAwaitedStep(SPACE, savesSuperblock ? SUPERBLOCK_SYNCS : 0);
            stepPolling(SPACE);
        }
    }

    void stepCheckpoint() {
        if (member.isUp() && !threads.postpones(CHECKPOINT, Calls.CHECKPOINTS)) {
            stepPolling(CHECKPOINT);
        }
    }

    void stepWriter() {
        if (!member.isUp() || threads.postpones(WRITER, Calls.VALUE_WRITES)) {
            return;
        }
        if (member.host.step(WRITER) > 0) {
            wakeWriter();
        }
        threads.endTurn(WRITER);
        threads.wake(WRITER, run.time.nanoTime() + WRITER_PERIOD_NS);
    }

    /** The writer runs late, so that reads, views and checkpoints meet values that are not in the file yet. */
    void wakeWriter() {
        threads.wake(WRITER, afterAnFsyncNs());
    }

    private void wakeSync() {
        if (!threads.isScheduled(SYNC)) {
            threads.schedule(SYNC, afterAnFsyncNs());
        }
    }

    private void stepPolling(SimThread thread) {
        int work = member.host.step(thread);
        threads.endTurn(thread);
        if (work > 0) {
            threads.wakeNode(run.time.nanoTime());
        }
        threads.wake(thread, work > 0 ? afterAnFsyncNs() : run.time.nanoTime() + PAGES_PERIOD_NS);
    }

    private long afterAnFsyncNs() {
        return run.time.nanoTime() + ClusterOptions.around(random, run.options.fsyncNs);
    }

    private void timeVoteSave() {
        voteSaveNs = voteSaveNs();
        if (!member.isUp() || !member.node().superblock().hasNotedVote()) {
            voteSaveBeganNs = -1;
        } else if (voteSaveBeganNs < 0) {
            voteSaveBeganNs = run.time.nanoTime();
        }
    }
}
