package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.machine.FeatureLevel;
import io.stele.simulator.Goal;
import io.stele.simulator.Prng;
import io.stele.simulator.workload.WorkloadOptions.Kind;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Selects the seeds whose configuration makes a situation likely. A seed's configuration does not depend on the node's
 * code, so a profile stays useful when a change alters every trace, and {@code stele-sim --seed} replays its runs.
 */
public enum Profile {
    /** Frequent faults of any kind. */
    FAULTS(options -> true),
    /** Three members that stay the same, for scripts that choose the faults themselves. */
    SCRIPTED(options -> options.memberCount == 3
            && options.leases != null
            && options.membershipChangeIntervalNs == 0
            && options.rolloutNs == 0),
    FEW_KEYS(options -> options.workload.keyCount < 10 && options.workload.clientCount > 3),
    CRASHES(options -> options.injects(ClusterFault.POWER_CUT)
            && options.injects(ClusterFault.CRASH_AT_CALL)
            && options.downNs < SECOND_NS / 2),
    ELECTIONS(options -> options.injects(ClusterFault.ISOLATE_LEADER)
            && options.injects(ClusterFault.PAUSE_LEADER)
            && options.faultDurationNs > 2L * options.electionMs * MS_NS
            && options.electionMs < 300),
    /** Slow fsyncs keep forwarded requests pending while their senders restart. */
    QUICK_RESTARTS(options -> options.injects(ClusterFault.KILL)
            && options.injects(ClusterFault.DISK_STALL)
            && options.faultDurationNs > SECOND_NS
            && options.downNs < SECOND_NS / 5),
    REPEATED_FRAMES(options -> options.networkFaults.repeated > NetworkFaultOptions.MILLION / 20),
    SNAPSHOTS(options -> options.walRetainedBytes == 0
            && options.injects(ClusterFault.POWER_CUT)
            && options.injects(ClusterFault.CLEAN_STOP)
            && options.thinkNs < 60 * MS_NS),
    ROLE_CHANGES(
            ClusterKind.FULL,
            options -> options.has(Feature.ROLE_CHANGES)
                    && options.membershipChangeIntervalNs > 0
                    && options.membershipChangeIntervalNs < 3 * SECOND_NS),
    MEMBERSHIP(options -> options.membershipChangeIntervalNs > 0 && options.membershipChangeIntervalNs < 2 * SECOND_NS),
    WATCHES(options ->
            options.watches != null && options.watches.clientCount > 1 && options.watches.readPauseOneIn > 0),
    WATCHED_COMPACTIONS(options -> options.watches != null
            && options.watches.leaveOneIn > 0
            && options.watches.watchesMax > 3
            && options.workload.weight(Kind.COMPACT) > 4
            && options.workload.weight(Kind.DELETE) > 8),
    LOCKS(options -> options.leases != null
            && options.leases.clientCount == 4
            && options.leases.revokeOneIn > 0
            && options.leases.revokeOneIn < 30
            && options.leases.thinkNs < 70 * MS_NS),
    LEASES(options -> options.leases != null && options.leases.clientCount > 2),
    LEASES_ON_STALLED_DISKS(options -> options.leases != null
            && options.injects(ClusterFault.DISK_STALL)
            && options.injects(ClusterFault.PAUSE_LEADER)
            && options.faultDurationNs > SECOND_NS),
    LEASE_CHECKPOINTS(options -> options.leases != null && options.leaseCheckpointMs < 1500),
    SESSIONS(options -> options.once != null && options.once.secondOneIn > 0 && options.once.giveUpOneIn > 0),
    ROT(options -> options.injects(ClusterFault.ROT)
            && !options.injects(ClusterFault.LOST_DISK)
            && options.watches != null
            && options.downNs < SECOND_NS / 2),
    LOST_DISKS(options ->
            options.memberCount == 3 && options.injects(ClusterFault.LOST_DISK) && options.downNs < SECOND_NS / 2),
    UPGRADES(options -> options.memberCount == 3 && options.rolloutNs > 600 * MS_NS && options.downNs < SECOND_NS / 2),
    UPGRADES_WITH_JOINS(options -> options.rolloutNs > 600 * MS_NS && MEMBERSHIP.condition.test(options)),
    WATCHED_REPLICAS(
            ClusterKind.FULL,
            options -> options.replicaCount > 0
                    && options.rolloutNs == 0
                    && options.watches != null
                    && options.walRetainedBytes == 0
                    && options.agingNs() == 0),

    SOLE_VOTERS(options -> options.memberCount == 3 && options.votersMin == 1 && MEMBERSHIP.condition.test(options)),
    AUTH(options -> options.authChangeNs > 0 && options.rolloutNs == 0),
    OLD_IMAGES(ClusterKind.FULL, options -> restoresImages(options) && options.agingNs() == 0),
    AGED_IMAGES(ClusterKind.FULL, options -> restoresImages(options) && options.agingNs() > 0),
    FULL_DISKS(
            ClusterKind.FULL,
            options -> options.injects(ClusterFault.FULL_DISK_LEADER) && options.rotMax == 0 && isQuick(options)),
    UPGRADES_FROM_PREVIOUS(
            ClusterKind.FULL,
            options -> options.rolloutNs > 600 * MS_NS && options.oldLevel() > FeatureLevel.BASE && isQuick(options)),
    READS(ClusterKind.FULL, options -> options.workload.weight(Kind.TXN) > 0 && readsOften(options)),
    READS_IN_ELECTIONS(ClusterKind.FULL, options -> ELECTIONS.condition.test(options) && readsOften(options)),
    READS_BY_USERS(ClusterKind.FULL, options -> AUTH.condition.test(options) && readsOften(options)),
    BACKUPS(ClusterKind.FULL, options -> options.backup != null && isQuick(options)),
    /** A deposed leader polls a shared destination many times before it steps down. */
    FREQUENT_BACKUPS(
            ClusterKind.FULL,
            options -> options.backup != null
                    && options.backup.isShared
                    && !options.backup.isFaulty
                    && options.electionMs >= 10 * options.backup.config.intervalMs()
                    && options.memberCount == 3
                    && options.membershipChangeIntervalNs == 0
                    && options.rolloutNs == 0),
    /** Quick elections, and no client or operator beside the {@link IdentityScenario}. */
    IDENTITY(options -> options.electionMs <= 150
            && options.fsyncNs < 2 * MS_NS
            && options.watches == null
            && options.leases == null
            && options.once == null
            && options.authChangeNs == 0
            && options.rolloutNs == 0
            && options.membershipChangeIntervalNs == 0);

    /** Moves every search to other seeds, to check that no test depends on a particular one. */
    static final long SEED_OFFSET = Long.getLong("stele.sim.seedOffset", 0);

    @SuppressWarnings("ImmutableEnumChecker") // the predicates have no state
    private final Predicate<ClusterOptions> condition;

    private final ClusterKind kind;

    /** Plain clusters run about twice as fast as full ones. */
    Profile(Predicate<ClusterOptions> condition) {
        this(ClusterKind.PLAIN, condition);
    }

    Profile(ClusterKind kind, Predicate<ClusterOptions> condition) {
        this.kind = kind;
        this.condition = condition;
    }

    /** The unfiltered seeds 1 to 200. */
    public static LongStream firstSeeds() {
        return LongStream.rangeClosed(1, Goal.Rate.COMMON.requiredFromRuns).map(seed -> seed + SEED_OFFSET);
    }

    /** All matching seeds, in ascending order. */
    public LongStream seeds() {
        return LongStream.iterate(1 + SEED_OFFSET, seed -> seed + 1)
                .filter(seed -> ClusterKind.draw(new Prng(seed)) == kind)
                .filter(seed -> {
                    ClusterOptions options = new ClusterOptions(new Prng(seed));
                    return isShortWithManyFaults(options) && condition.test(options);
                });
    }

    private static boolean restoresImages(ClusterOptions options) {
        return options.injects(ClusterFault.OLD_IMAGE)
                && !options.injects(ClusterFault.ROT)
                && options.injects(ClusterFault.FAILED_STARTS)
                && options.memberCount == 3
                && isQuick(options);
    }

    private static boolean readsOften(ClusterOptions options) {
        return options.thinkNs < 60 * MS_NS && options.agingNs() == 0 && isQuick(options);
    }

    private static boolean isQuick(ClusterOptions options) {
        return options.downNs < SECOND_NS / 2
                && options.environment.syncNs() + options.environment.roundTripNs() < 20 * MS_NS;
    }

    private static boolean isShortWithManyFaults(ClusterOptions options) {
        return options.memberCount >= 3
                && options.chaosNs > 6 * SECOND_NS
                && options.chaosNs < 20 * SECOND_NS
                && options.calmNs < SECOND_NS
                && options.thinkNs > 25 * MS_NS;
    }
}
