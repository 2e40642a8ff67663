package io.stele.simulator.single;

import io.stele.node.sim.SimHost;
import io.stele.node.sim.Testbed;
import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Rot;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;

/**
 * Corrupts copies of a disk whose content is known exactly. The node may refuse to start, or stop, with a {@link
 * StorageException} that names the cause. If it serves, all data must be correct.
 */
final class RotTrial {
    private RotTrial() {}

    /** Each trial starts from the current disk. The node is stopped before and after. */
    static void run(World world, Prng prng, int count) {
        for (int i = 0; i < count; i++) {
            SimHost intact = world.host;
            long applied = world.prefix.lastIndex();
            world.host = Testbed.singleHost(intact.name());
            world.host.restore(intact.image());
            String damage = Rot.damage(world.host.disk(), prng.stream(Decision.ROT, 0, i), world.coverage)
                    .text();
            world.trace.log("rot: " + damage);
            try {
                trial(world);
            } catch (Violation violation) {
                throw new Violation(violation.check(), "after rot (" + damage + "): " + violation.getMessage());
            } finally {
                world.host = intact;
                world.prefix.forgetAfter(applied);
            }
        }
    }

    private static void trial(World world) {
        try {
            world.bootUnchecked(Injection.Target.ANY, 0, DiskFault.NONE);
        } catch (StorageException e) {
            world.coverage.note(Sometimes.ROT_REFUSED_AT_START);
            world.trace.log("refused: " + e.getMessage());
            world.kill();
            return;
        }
        try {
            world.verify();
            world.coverage.note(Sometimes.ROT_WITHOUT_EFFECT);
        } catch (StorageException e) {
            world.coverage.note(Sometimes.ROT_STOPPED_NODE);
            world.trace.log("stopped: " + e.getMessage());
        }
        world.kill();
    }
}
