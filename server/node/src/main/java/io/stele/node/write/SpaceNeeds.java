package io.stele.node.write;

import io.stele.machine.kv.SlicedRead;
import io.stele.node.read.SpaceDemand;
import io.stele.node.state.StateView;

/** Decides whether the disk, the quota or a physical compaction needs the space that a read holds. */
record SpaceNeeds(StateView state, QuotaGuard quota, DelayedReplies delayed) implements SpaceDemand {
    @Override
    public boolean isAnyOpen() {
        return state.isDiskLow() || quota.needsSweep() || delayed.awaitsSweep();
    }

    @Override
    public String on(SlicedRead read) {
        boolean delaysSweep = read.heldRevision() < state.machine().compactRevision();
        if (state.isDiskLow() && (delaysSweep || (read.pinsPages() && state.areManyPagesPinned()))) {
            return "the disk is nearly full";
        }
        if (delaysSweep && quota.needsSweep()) {
            return "the quota is reached";
        }
        return delaysSweep && delayed.awaitsSweep() ? "a physical compaction waits" : null;
    }
}
