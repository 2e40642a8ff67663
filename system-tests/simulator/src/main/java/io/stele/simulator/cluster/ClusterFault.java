package io.stele.simulator.cluster;

import io.stele.simulator.Goal;

/** The faults of a cluster run. Each seed enables about half of them, and 200 seeds must inject them all. */
enum ClusterFault implements Goal {
    /** One machine loses its power. */
    POWER_CUT(4),
    /** The leader's machine loses its power. */
    POWER_CUT_LEADER(4),
    /** All machines lose their power at once. */
    POWER_CUT_ALL(1),
    /** One process is killed. Its page cache survives. */
    KILL(3),
    /** A process stops cleanly. */
    CLEAN_STOP(2),
    /** A machine loses its power before, during or after a random disk call. */
    CRASH_AT_CALL(5),
    /** A random disk call fails with an I/O error. */
    ERROR_AT_CALL(2),
    /** A disk is full for a while, also across restarts. */
    FULL_DISK(2),
    /** All calls to one disk hang for a while. */
    DISK_STALL(3),
    /** Some kinds of calls to one disk, often the leader's, are slow or hang for up to 12 s. */
    SLOW_DISK(6),
    /** A process is killed or loses power, and its disk is corrupted before the restart. */
    ROT(8),
    /** A process is killed or loses power, and restarts with an empty disk. */
    LOST_DISK(16),
    /** A process is paused for a while. */
    PAUSE(3),
    /** The leader is paused for a while. */
    PAUSE_LEADER(3),
    /** The leader's node thread hangs for several election timeouts, while its I/O threads go on answering. */
    LEADER_THREAD_STALL(8),
    /** A partition into two groups. */
    SPLIT(4),
    /** One member is cut off from all others. */
    ISOLATE(3),
    ISOLATE_LEADER(4),
    /** One direction of some links is cut. */
    ONE_WAY(3),
    /** A partition into two groups, with one member that reaches both. */
    BRIDGE(2),
    /** Each member reaches only its two neighbours. */
    RING(2),
    /** Frames on some links are delayed and then arrive together. */
    CLOG(3),
    /** All links, those of one member or a single one lose every frame for a fixed part of a fixed period. */
    FLAP(3),
    /** Heavy packet loss for a while. */
    STORM(2),
    /** All links work again. */
    CALM(3),
    /** A process is killed or loses power, and restarts from one of its {@link OldImages}. */
    OLD_IMAGE(24),
    /** A process is killed or loses power, and its next starts fail before they meet a peer. */
    FAILED_STARTS(3),
    /** The leader's disk is full for a while. */
    FULL_DISK_LEADER(3);

    /** The relative probability of the fault, if it is enabled. */
    final int weight;

    ClusterFault(int weight) {
        this.weight = weight;
    }
}
