package io.stele.simulator.cluster;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/** Has one member's I/O threads copy the values of lists late, while its node goes on freeing and moving extents. */
final class LateCopies implements Executor {
    private final ClusterWorld world;
    private final SimMember member;
    private final SplittableRandom random;

    LateCopies(ClusterWorld world, SimMember member) {
        this.world = world;
        this.member = member;
        random = world.prng.stream(Decision.LENT_VALUES, member.number, 0);
    }

    @Override
    public void execute(Runnable copy) {
        world.coverage.note(Sometimes.VALUES_LENT);
        int bootNumber = member.bootNumber();
        long delayNs = world.isFaultPhaseOver ? 1 : Prng.logUniform(random, 1000, world.options.timeoutNs);
        world.scheduler.once(world.time.nanoTime() + delayNs, () -> {
            if (member.isUp() && member.bootNumber() == bootNumber) {
                copy.run();
                member.wake(world.time.nanoTime());
            }
        });
    }
}
