package io.stele.simulator.cluster;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;

/** Bounds the {@link Feature}s of a cluster. The few clusters with fewer features commit more between their faults. */
enum ClusterKind {
    /** Stays at feature level 1, and is otherwise plain. */
    LEVEL_ONE,
    /** Has all that clients can use, but no backup, encryption, lasting environment or unfit member. */
    PLAIN,
    /** May have every feature. */
    FULL;

    static ClusterKind draw(Prng prng) {
        return switch (prng.stream(Decision.OPTIONS, "kind").nextInt(16)) {
            case 0 -> LEVEL_ONE;
            case 1 -> PLAIN;
            default -> FULL;
        };
    }

    boolean includes(ClusterKind other) {
        return compareTo(other) >= 0;
    }
}
