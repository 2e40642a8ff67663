package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MachineLimits;
import io.stele.server.node.agent.CycleQuota;
import io.stele.server.node.watch.WatchLimits;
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
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The configuration that a cluster seed selects: members, their settings, the workload and the faults. */
final class ClusterOptions {
    private static final int[] MEMBER_COUNTS = {1, 3, 3, 3, 3, 3, 3, 5, 5, 5};

    /** From this seed on, a third of the clusters change their membership. */
    static final long MEMBERSHIP_SEEDS_FROM = 3000;

    /** From this seed on there are watches and leases in most clusters. */
    static final long WATCH_SEEDS_FROM = 4000;

    /** From this seed on, most clusters have clients with exactly-once sessions. */
    static final long EXACTLY_ONCE_SEEDS_FROM = 2_000_000;

    /** From this seed on, half of the clusters with a fixed membership have disk corruption. */
    static final long ROT_SEEDS_FROM = 2_000_000;

    /** From this seed on members of the clusters whose disks rot may also lose a whole disk. */
    static final long LOST_DISK_SEEDS_FROM = 3_000_000;

    /** From this seed on, half of the clusters checkpoint leases frequently. */
    static final long LEASE_CHECKPOINT_SEEDS_FROM = 4_000_000;

    /**
     * From this seed on, hosts report "port unreachable", duty cycles can be slow, a cluster may shrink to one member,
     * and some values are large.
     */
    static final long SLOW_CYCLE_SEEDS_FROM = 5_000_000;

    /** From this seed on disks that rot may have sectors that cannot be read. */
    static final long BAD_SECTOR_SEEDS_FROM = 6_000_000;

    /** From this seed on clusters rise above feature level 1; half of them by a rolling upgrade, and half use auth. */
    static final long LEVEL_SEEDS_FROM = 1_000_000_000_000L;
    /** From this seed on three clusters in four use label indexes. */
    static final long INDEX_SEEDS_FROM = 2_000_000_000_000L;

    /** From this seed on three clusters in four back up continuously. */
    static final long BACKUP_SEEDS_FROM = 3_000_000_000_000L;

    /** From this seed on a third of the clusters seal their peer frames, and some processes have no time quota. */
    static final long SEALED_SEEDS_FROM = 4_000_000_000_000L;

    /** From this seed on three clusters in four have a cold page cache. */
    static final long COLD_SEEDS_FROM = 5_000_000_000_000L;

    /** From this seed on, half of the clusters have disks whose reads, writes or syncs are slow or hang. */
    static final long SLOW_DISK_SEEDS_FROM = 6_000_000_000_000L;

    /** From this seed on, every cluster has a lasting {@link Environment}. */
    static final long ENVIRONMENT_SEEDS_FROM = 7_000_000_000_000L;

    /** From this seed on there are old images, failed starts, unfit minorities and the previous feature level. */
    static final long UNFIT_SEEDS_FROM = 8_000_000_000_000L;

    /** From this seed on there are a {@link ProbingClient} and {@link InterleavedReads}. */
    static final long READ_SEEDS_FROM = 9_000_000_000_000L;

    /** These faults have random numbers of their own, so that they leave the options of older seeds as they are. */
    private static final Set<ClusterFault> LATER_FAULTS = EnumSet.of(
            ClusterFault.ROT,
            ClusterFault.LOST_DISK,
            ClusterFault.SLOW_DISK,
            ClusterFault.OLD_IMAGE,
            ClusterFault.FAILED_STARTS,
            ClusterFault.FULL_DISK_LEADER);

    /** The prefix of the exactly-once clients' keys, which sort after all others. */
    static final String EXACTLY_ONCE_KEYS = "~once/";

    /** Longer than a WAL segment or a snapshot chunk. Two such values exceed the request limit. */
    private static final int LONG_VALUE = 40_000;

    private static final long REMEMBERED_BYTES = 50_000_000;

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
    final int longTurnOneIn;

    /** Whether the host of a stopped process replies "port unreachable". */
    final boolean hostsReportUnreachable;

    /** The administrator keeps at least this many voters. */
    final int votersMin;

    /** Whether any member ever supports more than feature level 1. */
    final boolean hasLevels;

    /** Average time between upgrades or rollbacks of single members; 0: all run one release throughout. */
    final long rolloutNs;

    /** Average time between changes of users and roles; 0: authentication is never enabled. */
    final long authChangeNs;

    /** Null if the members do not back up. */
    final BackupOptions backup;

    private final EnumMap<ClusterFault, Integer> faultWeights = new EnumMap<>(ClusterFault.class);
    private final Prng prng;

    ClusterOptions(Prng prng) {
        this.prng = prng;
        SplittableRandom random = prng.stream(Decision.OPTIONS, 10, 0);
        memberCount = MEMBER_COUNTS[random.nextInt(MEMBER_COUNTS.length)];
        heartbeatMs = (int) Prng.logUniform(random, 10, 100);
        electionMs = heartbeatMs * (5 + random.nextInt(6));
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
        boolean changesMembership = random.nextInt(3) == 0 && prng.seed() >= MEMBERSHIP_SEEDS_FROM;
        membershipChangeIntervalNs = !changesMembership ? 0 : Prng.logUniform(random, SECOND_NS, 10 * SECOND_NS);
        SplittableRandom watching = prng.stream(Decision.OPTIONS, 14, 0);
        boolean watched = watching.nextInt(4) > 0 && prng.seed() >= WATCH_SEEDS_FROM;
        watches = watched ? new WatchOptions(watching) : null;
        SplittableRandom leasing = prng.stream(Decision.OPTIONS, 16, 0);
        boolean leased = leasing.nextInt(3) > 0 && prng.seed() >= WATCH_SEEDS_FROM;
        leases = leased ? new LeaseOptions(leasing) : null;
        SplittableRandom noting = prng.stream(Decision.OPTIONS, 20, 0);
        boolean notes = noting.nextBoolean() && prng.seed() >= LEASE_CHECKPOINT_SEEDS_FROM;
        leaseCheckpointMs = notes ? Prng.logUniform(noting, 500, 4000) : TimeUnit.MINUTES.toMillis(5);
        SplittableRandom numbering = prng.stream(Decision.OPTIONS, 17, 0);
        boolean numbered = numbering.nextInt(3) > 0 && prng.seed() >= EXACTLY_ONCE_SEEDS_FROM;
        once = numbered ? new ExactlyOnceOptions(numbering) : null;
        workload.sparedFrom = numbered ? EXACTLY_ONCE_KEYS.getBytes(StandardCharsets.US_ASCII) : null;
        boolean hasSlowCycles = prng.seed() >= SLOW_CYCLE_SEEDS_FROM;
        SplittableRandom slowCycles = prng.stream(Decision.OPTIONS, 21, 0);
        longTurnOneIn = hasSlowCycles && slowCycles.nextBoolean() ? (int) Prng.logUniform(slowCycles, 10, 1000) : 0;
        hostsReportUnreachable = hasSlowCycles && slowCycles.nextInt(4) > 0;
        votersMin = hasSlowCycles && slowCycles.nextBoolean() ? 1 : 2;
        if (hasSlowCycles && slowCycles.nextInt(8) == 0) {
            lengthenValues();
        }
        for (ClusterFault fault : ClusterFault.values()) {
            if (!LATER_FAULTS.contains(fault)) {
                faultWeights.put(fault, random.nextBoolean() ? fault.weight : 0);
            }
        }
        // Corruption needs a fixed membership, so that the simulator knows which copies are intact.
        boolean rots = prng.stream(Decision.OPTIONS, 18, 0).nextBoolean() && prng.seed() >= ROT_SEEDS_FROM;
        // Corruption often uses up the minority that may be damaged, so some seeds have old images alone.
        boolean hasOnlyImages = !rots && unfitChoice(5, 3) == 1;
        rotMax = (rots || hasOnlyImages) && membershipChangeIntervalNs == 0 ? (memberCount - 1) / 2 : 0;
        weighLaterFaults(rots);
        hasLevels = prng.seed() >= LEVEL_SEEDS_FROM;
        SplittableRandom levels = prng.stream(Decision.OPTIONS, 22, 0);
        rolloutNs = hasLevels && levels.nextBoolean() ? chaosNs / Prng.logUniform(levels, 10, 100) : 0;
        authChangeNs = hasLevels && levels.nextBoolean() ? chaosNs / Prng.logUniform(levels, 50, 400) : 0;
        SplittableRandom indexing = prng.stream(Decision.OPTIONS, 23, 0);
        if (prng.seed() >= INDEX_SEEDS_FROM && indexing.nextInt(4) > 0) {
            workload.hasIndexes = true;
            workload.weight(Kind.COMPACT, Math.min(workload.weight(Kind.COMPACT), 1 + indexing.nextInt(5)));
        }
        backup = BackupOptions.draw(prng, chaosNs);
        environment = Environment.draw(prng, memberCount);
    }

    private void weighLaterFaults(boolean rots) {
        weigh(ClusterFault.ROT, rotMax > 0 && rots);
        boolean losesDisks = prng.stream(Decision.OPTIONS, 19, 0).nextInt(3) > 0 && prng.seed() >= LOST_DISK_SEEDS_FROM;
        weigh(ClusterFault.LOST_DISK, injects(ClusterFault.ROT) && losesDisks);
        boolean hasSlowDisks =
                prng.stream(Decision.OPTIONS, 40, 0).nextBoolean() && prng.seed() >= SLOW_DISK_SEEDS_FROM;
        weigh(ClusterFault.SLOW_DISK, hasSlowDisks);
        faultWeights.merge(ClusterFault.CALM, 1, Integer::sum);
        weigh(ClusterFault.OLD_IMAGE, rotMax > 0 && (!rots || unfitChoice(0, 4) > 0));
        weigh(ClusterFault.FAILED_STARTS, unfitChoice(1, 3) > 0);
        weigh(ClusterFault.FULL_DISK_LEADER, unfitChoice(2, 2) > 0);
    }

    private void weigh(ClusterFault fault, boolean isInjected) {
        faultWeights.put(fault, isInjected ? fault.weight : 0);
    }

    /** A number below the bound; 0 before {@link #UNFIT_SEEDS_FROM}. */
    private int unfitChoice(int choice, int bound) {
        return prng.seed() < UNFIT_SEEDS_FROM
                ? 0
                : prng.stream(Decision.OPTIONS, 80, choice).nextInt(bound);
    }

    /** The feature level of the release from which a rolling upgrade starts. */
    int oldLevel() {
        return unfitChoice(3, 3) > 0 ? FeatureLevel.CURRENT - 1 : FeatureLevel.BASE;
    }

    /** What the {@link ProgressCheck} does to a minority; null for nothing. */
    Unfitness unfitness() {
        if (prng.seed() < UNFIT_SEEDS_FROM) {
            return null;
        }
        Unfitness[] all = Unfitness.values();
        return injects(ClusterFault.FULL_DISK_LEADER) ? Unfitness.FULL_DISK : all[unfitChoice(4, all.length)];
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
        if (workload.hasIndexes) {
            SplittableRandom random = prng.stream(Decision.OPTIONS, 24, member);
            limits.indexSliceEntries((int) Prng.logUniform(random, 1, 50))
                    .selectStepsPerSlice((int) Prng.logUniform(random, 1, 100));
        }
        return once == null ? limits : limits.sessionsMax(once.sessionsMax);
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
        return memberCount + " members, heartbeat " + heartbeatMs + " ms, election " + electionMs + " ms, "
                + workload.clientCount + " clients, a call each " + thinkNs / MS_NS + " ms, a fault each "
                + calmNs / MS_NS + " ms for " + faultDurationNs / MS_NS + " ms, down for "
                + downNs / MS_NS + " ms, log kept " + walRetainedBytes + " B, " + networkFaults
                + (watches == null ? "" : ", " + watches) + (leases == null ? "" : ", " + leases)
                + (once == null ? "" : ", " + once) + (injects(ClusterFault.ROT) ? ", rot" : "")
                + (injects(ClusterFault.OLD_IMAGE) ? ", old images" : "")
                + (longTurnOneIn == 0 ? "" : ", one duty cycle in " + longTurnOneIn + " is slow")
                + (hostsReportUnreachable ? ", hosts report unreachable ports" : "")
                + (rolloutNs > 0 ? ", rolling upgrade from level " + oldLevel() : "")
                + (authChangeNs > 0 ? ", auth" : "") + (workload.hasIndexes ? ", indexes" : "")
                + (environment.equals(Environment.NONE) ? "" : ", " + environment)
                + (backup == null ? "" : ", " + backup);
    }

    /** Whether an idle node runs only at its own deadlines, and not also five times per heartbeat. */
    boolean sleepsUntilDue() {
        return prng.seed() >= SLOW_DISK_SEEDS_FROM && prng.seed() % 2 == 1;
    }

    boolean probesReads() {
        return prng.seed() >= READ_SEEDS_FROM;
    }

    boolean sealsFrames() {
        return prng.seed() >= SEALED_SEEDS_FROM && prng.seed() % 3 == 0;
    }

    /** Without a quota, each duty cycle takes one step of each kind of work. */
    long cycleQuotaNs(long bootNumber) {
        return prng.seed() >= SEALED_SEEDS_FROM && bootNumber % 4 == 0 ? 0 : CycleQuota.DEFAULT_NS;
    }
}
