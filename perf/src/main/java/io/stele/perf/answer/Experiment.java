package io.stele.perf.answer;

import io.stele.perf.fleet.FleetRun;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.BesideLane;
import io.stele.perf.load.ClientWarmUp;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Companion;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.load.Target;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Machine;
import io.stele.perf.report.Stage;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Relister;
import io.stele.perf.workload.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/** One workload on one cluster, from the reservation of its prefix to the clean-up. It can be measured many times. */
public final class Experiment implements AutoCloseable {
    static final String KEYS_MISSING =
            "keys of the run were missing: another client removed them, or no earlier run had --keep";

    private static final int LOAD_SLOTS_MAX = 256;
    private static final int LOAD_BYTES_MAX = 64 << 20;

    /**
     * Where the keys go.
     *
     * @param mayMove whether another prefix will do if this one is in use
     * @param loads whether missing keys are created before the run
     * @param runs how many measurements the estimate of the space allows for; 0 for no estimate
     */
    public record Placement(String prefix, boolean mayMove, boolean loads, int runs, long seed) {}

    private final Site site;
    private final Workload workload;
    private final Placement placement;
    private final Clock clock;
    private final ProgressDisplay progress;

    /** Closed in the reverse order, so the load has stopped when its keys are removed. */
    private final Deque<AutoCloseable> closings = new ArrayDeque<>();

    private Target target;
    private String server;
    private List<String> members;
    private Reservation reservation;
    private String prefix;
    private LoadKeys keys;
    private LoadRunner runner;
    private FleetRun fleet;
    private final List<Companion> companions = new ArrayList<>();
    private long seed;

    /** Does nothing until {@link #prepare}. */
    public Experiment(Site site, Workload workload, Placement placement, Clock clock, ProgressDisplay progress) {
        this.site = site;
        this.workload = workload;
        this.placement = placement;
        this.clock = clock;
        this.progress = progress;
        seed = placement.seed;
    }

    /** Connects, reserves the prefix, creates the keys, watchers and leases, and warms up. */
    public void prepare() throws InterruptedException {
        progress.begin("connecting");
        target = site.open();
        closings.push(target);
        server = target.describe();
        members = members();
        Permit permit = reserve();
        keys = workload.data().under(prefix, seed);
        if (workload.fleet() != null) {
            progress.begin("joining");
            fleet = add(new FleetRun(workload, target, site.endpoints(), prefix, keys, permit, clock));
            runner = new LoadRunner(() -> fleet.carrying(target.connect()), 1, clock, permit);
            closings.push(runner);
            fleet.awaitJoin();
            warmUp(fleet.hasJoined() ? workload.pace().warmUp() : Duration.ZERO);
            return;
        }
        EventLag events = new EventLag(workload.watchers(), keys, clock);
        runner = new LoadRunner(
                () -> events.stamping(target.connect(workload.pace().timeout())), connections(), clock, permit);
        closings.push(runner);
        runner.connect(keys);
        load();
        if (workload.watchers().count() > 0) {
            add(events).start(number -> site.openAnother(target.protocol(), number));
        }
        if (workload.leases().count() > 0) {
            progress.begin("granting leases");
            add(new WorkloadLeases(workload.leases(), target, reservation, clock))
                    .grantAll();
        }
        if (!workload.relists().period().isZero()) {
            add(new Relister(workload, keys, site.openAnother(target.protocol(), 0), clock));
        }
        warmUp(workload.pace().warmUp());
    }

    private <T extends Companion> T add(T companion) {
        closings.push(companion);
        companions.add(companion);
        return companion;
    }

    private List<BesideLane> beside() {
        return companions.stream().flatMap(each -> each.lanes().stream()).toList();
    }

    private List<String> members() {
        try {
            return target.store().members();
        } catch (BenchException e) {
            return List.of("unknown: " + e.getMessage());
        }
    }

    private int connections() {
        return Math.min(target.connections(), workload.pace().clients());
    }

    private boolean loads() {
        return workload.mix().needsData() && placement.loads;
    }

    /** A run that writes nothing owns nothing, and may read any prefix. */
    private Permit reserve() {
        prefix = placement.prefix;
        if (!loads() && !workload.mix().writes() && workload.leases().count() == 0) {
            return Permit.UNLIMITED;
        }
        LoadKeys wanted = workload.data().under(prefix, seed);
        String shape = LoadKeys.shape(wanted.keyLength() - prefix.length()) + "|"
                + (workload.fleet() == null ? WorkloadLeases.SHAPE : FleetRun.SHAPE);
        StoreFootprint footprint = new StoreFootprint(
                prefix,
                placement.mayMove,
                shape,
                leaseCount(),
                placement.runs == 0 ? 0 : estimate(wanted),
                wanted.keyCount(),
                wanted.keyLength());
        reservation = Reservation.of(target, footprint, clock, progress::note);
        closings.push(reservation);
        prefix = reservation.prefix();
        return reservation;
    }

    /** What a closed loop writes in a given time is not known. The guard stops it when its space is used up. */
    private double estimate(LoadKeys wanted) {
        Phase phase = workload.phase(wanted, workload.pace().rate(), seed);
        Duration warmUp = workload.pace().warmUp();
        double operations =
                placement.runs * known(phase) + (Duration.ZERO.equals(warmUp) ? 0 : known(warmUpOf(phase, warmUp)));
        int valueSize = workload.data().meanValueSize();
        return operations * workload.mix().storedBytes(wanted.keyLength(), valueSize)
                + (loads()
                        ? (double) wanted.keyCount() * (double) Permit.storedBytes(wanted.keyLength(), valueSize)
                        : 0)
                + leaseCount() * (double) Permit.storedBytes(wanted.keyLength(), 0);
    }

    private int leaseCount() {
        return workload.fleet() == null
                ? workload.leases().count()
                : workload.fleet().clients();
    }

    private static double known(Phase phase) {
        return phase.planned() == Long.MAX_VALUE ? 0 : (double) phase.planned();
    }

    /** A warm-up writes no more than the measurement's total. */
    private static Phase warmUpOf(Phase measured, Duration length) {
        return measured.ending(
                measured.mix().writes() ? measured.total() : 0,
                (length == null ? ClientWarmUp.LENGTH_MAX : length).toNanos());
    }

    private void load() throws InterruptedException {
        if (loads() && runner.count(keys) != keys.keyCount()) {
            progress.begin("loading");
            int slots = Math.min(LOAD_SLOTS_MAX, LOAD_BYTES_MAX / Math.max(1, keys.valueLength()));
            Operation write = workload.mix().has(Operation.CAS) ? Operation.CAS : Operation.PUT;
            PhaseResult result = runner.run(Phase.load(write, keys, slots, seed), progress);
            if (result.counts().operations() < keys.keyCount()) {
                throw new BenchException("cannot load the keys: "
                        + String.join("; ", result.errors().keySet()));
            }
        }
    }

    /** Unmeasured load for so long, or with null until compilation settles. */
    private void warmUp(Duration length) throws InterruptedException {
        if (Duration.ZERO.equals(length)) {
            return;
        }
        progress.begin("warming up");
        Phase phase = warmUpOf(workload.phase(keys, workload.pace().rate(), ~seed), length);
        if (length == null) {
            new ClientWarmUp(runner, progress).run(phase);
        } else {
            runner.run(phase, progress);
        }
    }

    /** Measures at a rate, or with 0 in a closed loop. It begins at the given time, or with null at once. */
    public PhaseResult measure(long rate, Instant start, PhaseListener listener) throws InterruptedException {
        if (workload.mix().has(Operation.DELETE)) {
            load();
        }
        Phase phase = workload.phase(keys, rate, seed++);
        if (fleet != null && !fleet.hasJoined()) {
            progress.end();
            return withBeside(fleet.addTo(PhaseResult.none(phase, clock.epochMs())), listener);
        }

        List<String> invalid = start == null ? List.of() : await(start);
        companions.forEach(each -> each.begin(start != null));
        progress.begin(workload.name() + " on " + server);
        PhaseListener seconds = (running, sample, completed, lanes) -> {
            closeIntervals(lanes.get(0).getStartTimeStamp(), lanes.get(0).getEndTimeStamp(), listener);
            if (sample.atSeconds() * 1e9 < (double) phase.durationNs()) {
                companions.forEach(each -> each.onSecond(sample.atSeconds()));
            }
        };
        PhaseResult result = runner.measure(phase, progress.and(listener).and(seconds));
        companions.forEach(Companion::end);
        if (fleet == null && isOverloaded(result)) {
            progress.begin("waiting for the cluster to recover");
            result = new RecoveryProbe(runner, connections(), timeoutNs(), clock).addTo(result, phase);
        }
        for (Companion companion : companions) {
            result = companion.addTo(result);
        }
        progress.end();
        return withBeside(result, listener)
                .withInvalid(invalid)
                .withInvalid(lostKeys(result) ? List.of(KEYS_MISSING) : List.of());
    }

    private long timeoutNs() {
        return workload.pace().timeout().isZero()
                ? Phase.TIMEOUT_NS
                : workload.pace().timeout().toNanos();
    }

    private boolean isOverloaded(PhaseResult result) {
        return result.offered() > 0
                && !result.isStopped()
                && (result.isBehind()
                        || result.succeededWithin(timeoutNs()) < result.counts().operations());
    }

    private void closeIntervals(long startMs, long endMs, PhaseListener listener) {
        for (BesideLane lane : beside()) {
            Histogram interval = lane.closeInterval();
            interval.setStartTimeStamp(startMs);
            interval.setEndTimeStamp(endMs);
            listener.onBeside(lane.name(), interval);
        }
    }

    /** What has come after the last operation is one more interval. */
    private PhaseResult withBeside(PhaseResult result, PhaseListener listener) {
        closeIntervals(result.startedAtMs() + (long) (1e3 * result.seconds()), clock.epochMs(), listener);
        PhaseResult sum = result;
        for (BesideLane lane : beside()) {
            sum = sum.withBeside(lane.name(), lane.takeTotal());
        }
        return sum;
    }

    /**
     * Reading a missing key is cheap. The keys are counted again, because a stale member or a taken lock also gives
     * empty replies.
     */
    private boolean lostKeys(PhaseResult result) {
        if (!loads()) {
            return workload.mix().needsData()
                    && result.counts().empty() > 0
                    && result.counts().keys() == 0;
        }
        return !workload.mix().has(Operation.DELETE)
                && result.counts().empty() > 0
                && result.errorCount() == 0
                && !result.isStopped()
                && runner.count(keys) < keys.keyCount() + workload.leases().count();
    }

    private List<String> await(Instant start) throws InterruptedException {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(start.toEpochMilli() - clock.epochMs());
        if (leftNs < 0) {
            return List.of("the generator was ready " + Figures.time(-leftNs)
                    + " after --start-at: allow more time for loading and warming up");
        }
        progress.begin("waiting until " + start);
        for (long startNs = clock.nanoTime() + leftNs; clock.nanoTime() - startNs < 0; clock.parkUntil(startNs)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return List.of();
    }

    /** Returns a function that gives the report of a result, with the members' stage times between now and its call. */
    public Function<PhaseResult, Summary> beginReport() {
        Map<String, ScrapedMetrics> before = target.metrics();
        return result -> {
            List<Stage> stages = Stage.between(before, target.metrics());
            return Summary.of(
                    subject(result.offered()),
                    Machine.describe(),
                    result,
                    VerdictRule.of(result, workload.thresholds()),
                    stages);
        };
    }

    public Workload workload() {
        return workload;
    }

    /** What a report says about the server and the load. */
    public Summary.Subject subject(long rate) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("target", target.protocol());
        options.put("endpoints", String.join(",", site.endpoints()));
        options.put("security", site.access().toString());
        options.put("connections", String.valueOf(connections()));
        options.put("io-threads", String.valueOf(site.ioThreads()));
        options.putAll(workload.options());
        options.put("rate", String.valueOf(rate));
        options.put("key-prefix", prefix);
        options.put("seed", String.valueOf(placement.seed));
        return new Summary.Subject(workload.name(), server, members, workload.describe(connections(), rate), options);
    }

    /** Leaves the keys in the store. */
    public void keep() {
        if (reservation != null) {
            reservation.keep();
        }
    }

    @Override
    public void close() {
        progress.begin("cleaning up");
        try {
            CloseHelper.closeAll(closings);
        } finally {
            closings.clear();
            progress.end();
        }
    }
}
