package io.stele.simulator.cluster;

import static io.stele.simulator.cluster.ClusterKind.FULL;
import static io.stele.simulator.cluster.ClusterKind.LEVEL_ONE;
import static io.stele.simulator.cluster.ClusterKind.PLAIN;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;

/**
 * What a cluster may have besides its {@link ClusterFault}s. Each feature is drawn from a stream that its name selects,
 * so a new feature does not change which others a seed has.
 */
enum Feature {
    MEMBERSHIP_CHANGES(33, LEVEL_ONE),
    /** The membership may shrink to a single voter. */
    SOLE_VOTER(50, LEVEL_ONE),
    WATCHES(75, LEVEL_ONE),
    LEASES(67, LEVEL_ONE),
    FREQUENT_LEASE_CHECKPOINTS(50, LEVEL_ONE),
    EXACTLY_ONCE(67, LEVEL_ONE),
    LONG_VALUES(12, LEVEL_ONE),
    SLOW_CYCLES(50, LEVEL_ONE),
    /** The host of a stopped process replies "port unreachable". */
    PORT_UNREACHABLE(75, LEVEL_ONE),
    ROLLING_UPGRADE(50, PLAIN),
    AUTH(60, PLAIN),
    INDEXES(75, PLAIN),
    /** A rolling upgrade starts from the previous feature level, and not from level 1. */
    PREVIOUS_LEVEL(67, FULL),
    BACKUP(75, FULL),
    SEALED_FRAMES(33, FULL),
    /** Every fourth process has no time quota, so its duty cycles take one step of each kind of work. */
    SINGLE_STEP_CYCLES(100, FULL),
    COLD_PAGE_CACHE(75, FULL),
    /** An idle node runs only at its own deadlines, and not also five times per heartbeat. */
    SLEEP_UNTIL_DUE(50, FULL),
    /** A lasting {@link Environment}, and the {@link ProgressCheck}. */
    ENVIRONMENT(100, FULL),
    /** Heartbeats may be frequent even in a long run, which can then take many seconds. */
    ANY_HEARTBEAT(8, FULL),
    /** A {@link ProbingClient} and {@link InterleavedReads}. */
    PROBED_READS(100, FULL),
    /** The {@link Administrator} adds read replicas, which then have the same faults and clients as other members. */
    REPLICAS(35, FULL),
    /** Half of the {@link #MEMBERSHIP_CHANGES} demote a voter, promote a replica, or add one that has no keys. */
    ROLE_CHANGES(60, FULL),
    /** The run ends with a {@link QuorumLoss}. */
    QUORUM_LOSS(50, FULL),
    /** {@link Overloads}. Every process has the duty cycles of {@link #SINGLE_STEP_CYCLES}. */
    OVERLOAD(15, FULL);

    private final int percent;
    private final ClusterKind kindMin;

    /** @param percent the share of the clusters that have it, among those whose kind allows it */
    Feature(int percent, ClusterKind kindMin) {
        this.percent = percent;
        this.kindMin = kindMin;
    }

    boolean isDrawn(Prng prng, ClusterKind kind) {
        return kind.includes(kindMin) && prng.stream(Decision.FEATURE, name()).nextInt(100) < percent;
    }
}
