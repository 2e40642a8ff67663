package io.stele.simulator.cluster;

import io.stele.simulator.Goal;
import io.stele.simulator.cluster.DiskDelay.Calls;
import java.util.EnumSet;

/** The lasting reasons for which a running member cannot take a write. */
enum Unfitness implements Goal {
    /** Another program also takes whatever space the member frees. */
    FULL_DISK,
    HUNG_DISK,
    PAUSED,
    ISOLATED;

    @Override
    public String text() {
        return "unfit minority: " + Goal.super.text();
    }

    /** Makes or keeps a member unfit. */
    void impose(ClusterWorld world, SimMember member) {
        switch (this) {
            case FULL_DISK -> member.host.fillDisk(0);
            case HUNG_DISK ->
                member.threads.delay.begin(EnumSet.allOf(Calls.class), DiskDelay.HANG_NS, Scheduler.NEVER);
            case PAUSED -> member.pause(Scheduler.NEVER);
            case ISOLATED -> world.networkFaults.isolate(member);
        }
    }

    /** Makes a member fit again, and starts it if it has stopped. */
    static void end(ClusterWorld world, SimMember member) {
        world.networkFaults.calm();
        member.host.freeDisk();
        member.resume();
        member.boot();
    }
}
