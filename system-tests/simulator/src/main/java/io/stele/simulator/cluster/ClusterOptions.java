package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MachineLimits;
import io.stele.node.platform.CycleQuota;
import io.stele.node.watch.WatchLimits;
import io.stele.simulator.Decision;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.Prng;
import io.stele.simulator.workload.ExactlyOnceOptions;
import io.stele.simulator.workload.LeaseOptions;
import io.stele.simulator.workload.WatchOptions;
import io.stele.simulator.workload.WorkloadOptions;
import io.stele.simulator.workload.WorkloadOptions.Kind;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The configuration that a cluster seed selects: members, their settings, the workload and the faults. */
final class ClusterOptions {
    private static final int[] MEMBER_COUNTS = {1, 3, 3, 3, 3, 3, 3, 5, 5, 5};

    /** The prefix of the exactly-once clients' keys, which sort after all others. */
    static final String EXACTLY_ONCE_KEYS = "~once/";

    /** Longer than a WAL segment or a snapshot chunk. Two such values exceed the request limit. */
    private static final int LONG_VALUE = 40_000;

    private static final long HEARTBEAT_MS_MIN = 10;
    private static final long HEARTBEAT_MS_MAX = 100;

    /** The heartbeat intervals of all members that a run should not exceed. */
    private static final long HEARTBEATS_PER_RUN = 4000;

    private static final long REMEMBERED_BYTES = 50_000_000;

    final ClusterKind kind;
    final int memberCount;
    final int heartbeatMs;
    final int electionMs;
    final long chaosNs;
    final WorkloadOptions workload;

    /** Average time between two calls of one client. */
    final long thinkNs;

    /** How long a client waits for a reply. */
    final long timeoutNs;

    /** Average time between two faults. */
    final long calmNs;

    /** Average time for which a fault lasts. */
    final long faultDurationNs;

    /** Average time for which a process that has ended is down. */
    final long downNs;

    /** The maximum clock drift, in parts per million. */
    final long driftPpmMax;

    /** The duration of an fsync, and of a busy node's duty cycle. */
    final long fsyncNs;

    final long cycleNs;
    final long walRetainedBytes;
    final NetworkFaultOptions networkFaults;
    final Environment environment;

    /** Average time between two changes of the membership; 0: there are none. */
    final long membershipChangeIntervalNs;

    /** Null if no client watches. */
    final WatchOptions watches;

    /** Null if no client holds leases. */
    final LeaseOptions leases;

    /** The interval of lease checkpoints. The default is longer than any simulated lease. */
    final long leaseCheckpointMs;

    /** Null if no client uses exactly-once sessions. */
    final ExactlyOnceOptions once;

    /** The number of members that may have corrupt disks at once. It is a minority, so every entry keeps a copy. */
    final int rotMax;

    /** One in this many duty cycles is slow and polls control messages meanwhile; 0 for none. */
    final int slowCycleOneIn;

    /** The administrator keeps this many read replicas. */
    final int replicaCount;

    /** The administrator keeps at least this many voters. */
    final int votersMin;

    /** Average time between upgrades or rollbacks of single members; 0: all run one release throughout. */
    final long rolloutNs;

    /** Average time between changes of users and roles; 0: authentication is never enabled. */
    final long authChangeNs;

    /** Null if the members do not back up. */
    final BackupOptions backup;

    private final EnumMap<ClusterFault, Integer> faultWeights = new EnumMap<>(ClusterFault.class);
    private final Set<Feature> features = EnumSet.allOf(Feature.class);
    private final Prng prng;

    ClusterOptions(Prng prng) {
        this.prng = prng;
        kind = ClusterKind.draw(prng);
        features.removeIf(feature -> !feature.isDrawn(prng, kind));
        SplittableRandom random = prng.stream(Decision.OPTIONS, 10, 0);
        memberCount = MEMBER_COUNTS[random.nextInt(MEMBER_COUNTS.length)];
        chaosNs = Prng.logUniform(random, 3 * SECOND_NS, 60 * SECOND_NS);
        thinkNs = Prng.logUniform(random, 5 * MS_NS, 500 * MS_NS);
        timeoutNs = Prng.logUniform(random, 300 * MS_NS, 9 * SECOND_NS);
        calmNs = Prng.logUniform(random, 150 * MS_NS, 5 * SECOND_NS);
        faultDurationNs = Prng.logUniform(random, 50 * MS_NS, 5 * SECOND_NS);
        downNs = Prng.logUniform(random, 20 * MS_NS, 8 * SECOND_NS);
        driftPpmMax = random.nextBoolean() ? 0 : Prng.logUniform(random, 10, 50_000);
        fsyncNs = Prng.logUniform(random, 50_000, 10 * MS_NS);
        cycleNs = Prng.logUniform(random, 20_000, 500_000);
        walRetainedBytes = random.nextInt(3) == 0 ? 0 : Prng.logUniform(random, 1024, 256 * 1024);
        networkFaults = new NetworkFaultOptions(prng.stream(Decision.OPTIONS, 12, 0));
        workload = workload(prng.stream(Decision.OPTIONS, 11, 0));
        membershipChangeIntervalNs = draw(Feature.MEMBERSHIP_CHANGES, SECOND_NS, 10 * SECOND_NS, 0);
        votersMin = has(Feature.SOLE_VOTER) ? 1 : 2;
        replicaCount = has(Feature.REPLICAS) ? stream(Feature.REPLICAS).nextInt(1, 4) : 0;
        watches = has(Feature.WATCHES) ? new WatchOptions(stream(Feature.WATCHES)) : null;
        leases = has(Feature.LEASES) ? new LeaseOptions(stream(Feature.LEASES)) : null;
        leaseCheckpointMs = draw(Feature.FREQUENT_LEASE_CHECKPOINTS, 500, 4000, TimeUnit.MINUTES.toMillis(5));
        once = has(Feature.EXACTLY_ONCE) ? new ExactlyOnceOptions(stream(Feature.EXACTLY_ONCE)) : null;
        workload.sparedFrom = once == null ? null : EXACTLY_ONCE_KEYS.getBytes(StandardCharsets.US_ASCII);
        slowCycleOneIn = (int) draw(Feature.SLOW_CYCLES, 10, 1000, 0);
        if (has(Feature.LONG_VALUES)) {
            lengthenValues();
        }
        rolloutNs =
                has(Feature.ROLLING_UPGRADE) ? chaosNs / Prng.logUniform(stream(Feature.ROLLING_UPGRADE), 10, 100) : 0;
        authChangeNs = has(Feature.AUTH) ? chaosNs / Prng.logUniform(stream(Feature.AUTH), 50, 400) : 0;
        if (has(Feature.INDEXES)) {
            workload.hasIndexes = true;
            workload.weight(
                    Kind.COMPACT,
                    Math.min(
                            workload.weight(Kind.COMPACT),
                            1 + stream(Feature.INDEXES).nextInt(5)));
        }
        backup = has(Feature.BACKUP) ? new BackupOptions(stream(Feature.BACKUP), chaosNs) : null;
        environment = has(Feature.ENVIRONMENT)
                ? Environment.draw(stream(Feature.ENVIRONMENT), memberCount)
                : Environment.NONE;

        for (ClusterFault fault : ClusterFault.values()) {
            faultWeights.put(fault, isDrawn(fault) ? fault.weight : 0);
        }
        faultWeights.merge(ClusterFault.CALM, 1, Integer::sum);
        boolean damagesDisks = injects(ClusterFault.ROT) || injects(ClusterFault.OLD_IMAGE);
        int minority = membershipChangeIntervalNs == 0 ? (memberCount - 1) / 2 : 1;
        rotMax = damagesDisks ? minority : 0;
        heartbeatMs = (int) Prng.logUniform(random, heartbeatMsMin(), HEARTBEAT_MS_MAX);
        electionMs = heartbeatMs * (5 + random.nextInt(6));
    }

    /** Most runs that wait long for slow disks or old images have slow heartbeats, which would otherwise fill them. */
    private long heartbeatMsMin() {
        if (kind != ClusterKind.FULL || has(Feature.ANY_HEARTBEAT)) {
            return HEARTBEAT_MS_MIN;
        }
        long progressNs = 2L * ProgressCheck.STEPS * (environment.syncNs() + environment.roundTripNs());
        long durationMs = (agingNs() + chaosNs + progressNs) / MS_NS;
        return Math.min(HEARTBEAT_MS_MAX, HEARTBEAT_MS_MIN + memberCount * durationMs / HEARTBEATS_PER_RUN);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** The random numbers for the settings of a feature. */
    private SplittableRandom stream(Feature feature) {
        return prng.stream(Decision.OPTIONS, feature.name());
    }

    private long draw(Feature feature, long low, long high, long withoutFeature) {
        return has(feature) ? Prng.logUniform(stream(feature), low, high) : withoutFeature;
    }

    /** Like a feature, each fault is drawn from a stream that its name selects. */
    private boolean isDrawn(ClusterFault fault) {
        int chance = prng.stream(Decision.FAULT, fault.name()).nextInt(100);
        boolean isFull = kind == ClusterKind.FULL;
        // Damage needs a fixed membership, so that the simulator knows which copies are intact.
        boolean mayDamage = memberCount > 1 && membershipChangeIntervalNs == 0;
        // A sole voter serves on an old image until it is reached, and older releases reach no member that lacks them.
        boolean mayRevert = mayDamage
                || (membershipChangeIntervalNs != 0 && !has(Feature.SOLE_VOTER) && !has(Feature.ROLLING_UPGRADE));
        return switch (fault) {
            case ROT -> mayDamage && chance < 60;
            case LOST_DISK -> isDrawn(ClusterFault.ROT) && chance < 85;
            // Corruption often uses up the minority that may be damaged, so some seeds have old images alone.
            case OLD_IMAGE -> isFull && mayRevert && chance < (isDrawn(ClusterFault.ROT) ? 85 : 67);
            case FAILED_STARTS -> isFull && chance < 67;
            case LEADER_THREAD_STALL -> isFull && chance < 90;
            case SLOW_DISK, FULL_DISK_LEADER -> isFull && chance < 50;
            case RING -> memberCount > 3 || chance < 50;
            default -> chance < 50;
        };
    }

    /** The feature level of the release from which a rolling upgrade starts. */
    int oldLevel() {
        return has(Feature.PREVIOUS_LEVEL) ? FeatureLevel.CURRENT - 1 : FeatureLevel.BASE;
    }

    /** What the {@link ProgressCheck} does to a minority; null if there is no such check. */
    Unfitness unfitness() {
        if (!has(Feature.ENVIRONMENT)) {
            return null;
        }
        List<Unfitness> others = Stream.of(Unfitness.values())
                .filter(each -> each != Unfitness.FULL_DISK)
                .toList();
        return injects(ClusterFault.FULL_DISK_LEADER)
                ? Unfitness.FULL_DISK
                : others.get(prng.stream(Decision.OPTIONS, "unfitness").nextInt(others.size()));
    }

    /** The time before the first fault, in which images grow old. Only seeds with a light load can afford it. */
    long agingNs() {
        boolean isLight =
                rolloutNs == 0 && authChangeNs == 0 && thinkNs > 30 * MS_NS && workload.valueLengthMax <= 1000;
        return injects(ClusterFault.OLD_IMAGE) && !injects(ClusterFault.ROT) && isLight
                ? OldImages.SERVICE_NS + 5 * SECOND_NS
                : 0;
    }

    boolean fillsDisks() {
        return injects(ClusterFault.FULL_DISK) || unfitness() == Unfitness.FULL_DISK;
    }

    /** Makes values as long as the model's memory allows. */
    private void lengthenValues() {
        long calls = 1 + (long) workload.clientCount * workload.pipelineMax * chaosNs / thinkNs;
        workload.keyCount = Math.min(workload.keyCount, 4);
        workload.valueLengthMax =
                (int) Math.max(workload.valueLengthMax, Math.min(LONG_VALUE, REMEMBERED_BYTES / calls));
    }

    private static WorkloadOptions workload(SplittableRandom random) {
        WorkloadOptions options = WorkloadOptions.draw(random);
        options.clientCount = 1 + random.nextInt(6);
        options.pipelineMax = random.nextBoolean() ? 1 : 1 + random.nextInt(8);
        options.keyCount = (int) Prng.logUniform(random, 1, 60);
        options.valueLengthMax = Math.min(options.valueLengthMax, 1000);
        options.weight(Kind.STATUS, 0);
        options.weight(Kind.RANGE, Math.min(options.weight(Kind.RANGE), 10));
        return options;
    }

    /** The settings of one member. They differ between members. */
    NodeSettings settings(int member) {
        NodeSettings settings = NodeSettings.draw(prng.stream(Decision.OPTIONS, 13, member));
        settings.clientInFlightMax = 64;
        settings.clientQueueBytes = 16 * 1024 * 1024;
        return settings;
    }

    /** With indexes, slices are short, so that faults and writes fall between them. */
    MachineLimits machineLimits(MachineLimits limits, int member) {
        // Short enough, on most members, for ordinary replies to be cut and expanded from the history.
        limits.wholeReplyLength((int) Prng.logUniform(prng.stream(Decision.OPTIONS, 64, member), 16, 16 * 1024));
        limits.copiedValuesLength(0);
        limits.foundVersionsLength(Prng.logUniform(prng.stream(Decision.OPTIONS, 65, member), 1 << 16, 1 << 22));
        if (workload.hasIndexes) {
            SplittableRandom random = prng.stream(Decision.OPTIONS, 24, member);
            limits.indexSliceEntries((int) Prng.logUniform(random, 1, 50))
                    .selectStepsPerSlice((int) Prng.logUniform(random, 1, 100));
        }
        if (once != null) {
            limits.sessionsMax(once.sessionsMax)
                    .sessionCapacity(sessionCapacity())
                    .sessionIdleMs(Prng.logUniform(prng.stream(Decision.OPTIONS, 96, member), 10, 1000));
        }
        return limits;
    }

    /** The model does not know the sessions' owners, so the table never fills in a run with authentication. */
    int sessionCapacity() {
        long drawn = Prng.logUniform(prng.stream(Decision.OPTIONS, 97, 0), 2, 100);
        return has(Feature.AUTH) ? Integer.MAX_VALUE : (int) drawn;
    }

    /** Small event buffers, slices and frames, so that every path of event delivery runs. */
    WatchLimits watchLimits(int member) {
        SplittableRandom random = prng.stream(Decision.OPTIONS, 15, member);
        int batchEvents = (int) Prng.logUniform(random, 1, 64);
        return new WatchLimits()
                .logBytes(512 << random.nextInt(7))
                .logRevisionsMax(2 << random.nextInt(8))
                .slices(1 + random.nextInt(4), 256 << random.nextInt(6), (int) Prng.logUniform(random, 1, 64))
                .batch(256 << random.nextInt(7), batchEvents, 128 << random.nextInt(7))
                .unsentBytesMax(128 << random.nextInt(10))
                .catchUpBytes(256 << random.nextInt(6), 256 << random.nextInt(11))
                .progressIntervalNs(Prng.logUniform(random, 20 * MS_NS, 3 * SECOND_NS))
                .restNs(Prng.logUniform(random, 1, MS_NS), 2 * MS_NS);
    }

    boolean injects(ClusterFault fault) {
        return faultWeights.get(fault) > 0;
    }

    ClusterFault fault(SplittableRandom random) {
        return Prng.weighted(faultWeights, random::nextInt);
    }

    /** An exponentially distributed time with this average. */
    static long around(SplittableRandom random, long averageNs) {
        double exponential = -Math.log(1 - random.nextDouble());
        return 1 + (long) (averageNs * Math.min(exponential, 8));
    }

    @Override
    public String toString() {
        return memberCount + " members (" + kind + "), heartbeat " + heartbeatMs + " ms, election " + electionMs
                + " ms, "
                + workload.clientCount + " clients, a call each " + thinkNs / MS_NS + " ms, a fault each "
                + calmNs / MS_NS + " ms for " + faultDurationNs / MS_NS + " ms, down for "
                + downNs / MS_NS + " ms, log kept " + walRetainedBytes + " B, " + networkFaults
                + (watches == null ? "" : ", " + watches) + (leases == null ? "" : ", " + leases)
                + (once == null ? "" : ", " + once) + (injects(ClusterFault.ROT) ? ", rot" : "")
                + (injects(ClusterFault.OLD_IMAGE) ? ", old images" : "")
                + (slowCycleOneIn == 0 ? "" : ", one duty cycle in " + slowCycleOneIn + " is slow")
                + (has(Feature.PORT_UNREACHABLE) ? ", hosts report unreachable ports" : "")
                + (rolloutNs > 0 ? ", rolling upgrade from level " + oldLevel() : "")
                + (authChangeNs > 0 ? ", auth" : "") + (workload.hasIndexes ? ", indexes" : "")
                + (environment.equals(Environment.NONE) ? "" : ", " + environment)
                + (backup == null ? "" : ", " + backup);
    }

    /** Without a quota, each duty cycle takes one step of each kind of work. */
    long cycleQuotaNs(long bootNumber) {
        boolean isSingleStep = has(Feature.OVERLOAD) || (has(Feature.SINGLE_STEP_CYCLES) && bootNumber % 4 == 0);
        return isSingleStep ? 0 : CycleQuota.DEFAULT_NS;
    }
}
