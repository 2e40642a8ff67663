package io.stele.simulator.cluster;

import io.stele.machine.FeatureLevel;

/** The release and flags that a member's process runs with. The old release is this code limited to level 1. */
public enum Build {
    OLD(FeatureLevel.BASE, FeatureLevel.BASE),
    /** The new release with {@code --feature-level-max 1}. */
    HELD_BACK(FeatureLevel.CURRENT, FeatureLevel.BASE),
    NEW(FeatureLevel.CURRENT, FeatureLevel.CURRENT);

    public final int supportedLevel;
    public final int reportedLevel;

    Build(int supportedLevel, int reportedLevel) {
        this.supportedLevel = supportedLevel;
        this.reportedLevel = reportedLevel;
    }
}
