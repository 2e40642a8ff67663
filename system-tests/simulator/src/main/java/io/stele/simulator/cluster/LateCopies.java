package io.stele.simulator.cluster;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.TrackedMember;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/** Has one member's I/O threads copy the values of lists late, while its node goes on freeing and moving extents. */
final class LateCopies implements Executor {
    private final ClusterRun run;
    private final TrackedMember member;
    private final MemberThreads threads;
    private final SplittableRandom random;

    LateCopies(ClusterRun run, TrackedMember member, MemberThreads threads) {
        this.run = run;
        this.member = member;
        this.threads = threads;
        random = run.prng.stream(Decision.LENT_VALUES, member.number, 0);
    }

    @Override
    public void execute(Runnable copy) {
        run.coverage.note(Sometimes.VALUES_LENT);
        int bootNumber = member.bootNumber();
        long delayNs = run.isFaultPhaseOver ? 1 : Prng.logUniform(random, 1000, run.options.timeoutNs);
        run.scheduler.once(run.time.nanoTime() + delayNs, () -> {
            if (member.isUp() && member.bootNumber() == bootNumber) {
                copy.run();
                threads.wakeNode(run.time.nanoTime());
            }
        });
    }
}
