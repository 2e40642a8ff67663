package io.stele.simulator.cluster;

import io.stele.simulator.Build;
import io.stele.simulator.Decision;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** An operator who upgrades members and rolls them back at random, even when it is too late for a rollback. */
final class Rollout {
    private final ClusterWorld world;
    private final SplittableRandom random;
    private final Build old;
    private final Map<Integer, Build> installed = new TreeMap<>();

    Rollout(ClusterWorld world) {
        this.world = world;
        old = Build.release(world.options.oldLevel());
        random = world.prng.stream(Decision.ROLLOUT, 0, 0);
        if (world.options.rolloutNs > 0) {
            schedule();
        }
    }

    /** The build that the member runs from its next start. */
    Build installedOn(SimMember member) {
        if (world.options.kind == ClusterKind.LEVEL_ONE) {
            return old;
        }
        if (world.options.rolloutNs == 0 || world.run.isFaultPhaseOver) {
            return Build.NEW;
        }
        if (world.levels.isClusterNew()) {
            return old; // or the cluster would start at the new level, and no upgrade would follow
        }
        return installed.computeIfAbsent(member.number, number -> random.nextInt(3) == 0 ? Build.NEW : old);
    }

    /** The member stopped because its release is too old. Sometimes it is restarted unchanged first. */
    void onTooOld(SimMember member) {
        if (random.nextInt(3) > 0) {
            installed.put(member.number, Build.NEW);
        }
    }

    /** Completes the upgrade, once the faults have ended. */
    void finish() {
        for (SimMember member : world.up()) {
            if (!member.build().equals(installedOn(member))) {
                member.kill();
                member.boot();
            }
        }
    }

    private void schedule() {
        world.scheduler.once(
                world.time.nanoTime() + ClusterOptions.around(random, world.options.rolloutNs), this::turn);
    }

    private void turn() {
        if (world.run.isFaultPhaseOver) {
            return;
        }
        schedule();
        if (world.levels.isClusterNew()) {
            return;
        }
        SimMember member = world.members.get(random.nextInt(world.members.size()));
        Build build = switch (random.nextInt(8)) {
            case 0 -> old;
            case 1 -> Build.heldBack(old.supportedLevel());
            default -> Build.NEW;
        };
        if (!build.equals(installed.put(member.number, build)) && member.isUp()) {
            world.log(member + ": restarting with build " + build);
            switch (random.nextInt(3)) {
                case 0 -> member.kill();
                case 1 -> member.powerCut();
                default -> member.close();
            }
            member.boot();
        }
    }
}
