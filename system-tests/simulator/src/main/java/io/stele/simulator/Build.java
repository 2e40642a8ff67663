package io.stele.simulator;

import io.stele.machine.FeatureLevel;

/** The release and flags that a member's process runs with. */
public record Build(int supportedLevel, int reportedLevel) {
    public static final Build NEW = release(FeatureLevel.CURRENT);

    /** An older release is this code, limited to its feature level. */
    public static Build release(int level) {
        return new Build(level, level);
    }

    /** The new release with {@code --feature-level-max}. */
    public static Build heldBack(int level) {
        return new Build(FeatureLevel.CURRENT, level);
    }
}
