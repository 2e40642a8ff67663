package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.machine.StateMachine;
import io.stele.node.Node;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.TrackedMember;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/** Evicts one member's pages, and stands in for its reader threads: their reads end late, in any order, or fail. */
final class MemberPageCache {
    private static final long READ_NS = MS_NS;
    private static final long HOLD_NS = 10 * MS_NS;
    private static final int EVICTIONS_PER_FAILURE = 8;

    private record Read(long dueNs, long number, Runnable task) {}

    private final ClusterRun run;
    private final TrackedMember member;
    private final MemberThreads threads;
    private final SplittableRandom random;
    private final int readSlot;
    private final int evictionSlot;
    private final long evictionPeriodNs;
    private final int readsPerSlowRead;
    private final PriorityQueue<Read> reads =
            new PriorityQueue<>(Comparator.comparingLong(Read::dueNs).thenComparingLong(Read::number));

    private long readCount;

    // As of the last duty cycle.
    private int parkedCount;
    private StateMachine machine;
    private long compactRevision;
    private long authRevision;

    MemberPageCache(ClusterRun run, TrackedMember member, MemberThreads threads) {
        this.run = run;
        this.member = member;
        this.threads = threads;
        random = run.prng.stream(Decision.PAGE_CACHE, member.number, 0);
        evictionPeriodNs = (5L << random.nextInt(7)) * MS_NS;
        readsPerSlowRead = 4 << random.nextInt(7);
        readSlot = run.scheduler.add(this::endRead);
        evictionSlot = run.scheduler.add(this::evict);
    }

    void onOpened(Node node) {
        reads.clear();
        parkedCount = 0;
        node.readers(this::startRead);
        run.scheduler.set(evictionSlot, run.time.nanoTime() + random.nextLong(evictionPeriodNs));
    }

    /** Counts what has happened to the state while reads were parked. */
    void afterCycle(Node node) {
        StateMachine now = node.machine();
        int stillParked = Math.min(parkedCount, node.nodeAgent().parkedReadCount());
        if (parkedCount > 0 && now != machine) {
            run.coverage.note(Sometimes.PARKED_ACROSS_SNAPSHOT);
        }
        if (stillParked > 0 && now.compactRevision() != compactRevision) {
            run.coverage.note(Sometimes.PARKED_ACROSS_COMPACTION);
        }
        if (stillParked > 0 && now.auth().revision() != authRevision) {
            run.coverage.note(Sometimes.PARKED_ACROSS_PERMISSION_CHANGE);
        }
        if (node.nodeAgent().parkedReadCount() > parkedCount) {
            run.coverage.note(Sometimes.READ_PARKED);
        }
        parkedCount = node.nodeAgent().parkedReadCount();
        machine = now;
        compactRevision = now.compactRevision();
        authRevision = now.auth().revision();
    }

    /** The disk's delay has ended early. */
    void resume() {
        run.scheduler.sooner(readSlot, run.time.nanoTime());
    }

    private void evict() {
        if (!member.isUp() || run.isFaultPhaseOver) {
            return;
        }
        run.coverage.note(BackgroundFault.PAGE_EVICTION);
        member.disk.evict(random.nextLong(), random.nextBoolean() ? 1 : random.nextDouble());
        if (random.nextInt(EVICTIONS_PER_FAILURE) == 0) {
            member.disk.failLoads(1 + random.nextInt(4));
            run.coverage.note(BackgroundFault.PAGE_READ_ERROR);
        }
        run.scheduler.set(evictionSlot, run.time.nanoTime() + ClusterOptions.around(random, evictionPeriodNs));
    }

    private void startRead(Runnable task) {
        boolean isSlow = !run.isFaultPhaseOver && random.nextInt(readsPerSlowRead) == 0;
        long delayNs = 1 + random.nextLong(isSlow ? run.options.electionMs * MS_NS : READ_NS);
        long dueNs = run.time.nanoTime() + delayNs;
        reads.add(new Read(dueNs, readCount++, task));
        run.scheduler.sooner(readSlot, dueNs);
    }

    private void endRead() {
        long nowNs = run.time.nanoTime();
        if (!member.isUp() || reads.isEmpty()) {
            return;
        }
        if (isHeldForSnapshot()) {
            run.scheduler.set(readSlot, nowNs + HOLD_NS);
            return;
        }
        while (!reads.isEmpty() && reads.peek().dueNs <= nowNs) {
            long endNs = threads.delay.endOfCallNs(DiskDelay.Calls.READS, nowNs); // a slow disk serves one at a time
            if (endNs > nowNs) {
                run.scheduler.set(readSlot, endNs);
                return;
            }
            reads.poll().task.run();
            threads.wakeNode(nowNs);
        }
        if (!reads.isEmpty()) {
            run.scheduler.set(readSlot, reads.peek().dueNs);
        }
    }

    /** Reads stay parked while the member lacks committed entries, so that a snapshot may find them there. */
    private boolean isHeldForSnapshot() {
        return parkedCount > 0 && !run.isFaultPhaseOver && member.node().log().lastIndex() < run.prefix.lastIndex();
    }
}
