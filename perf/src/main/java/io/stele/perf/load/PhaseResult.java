package io.stele.perf.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The result of a phase. The latencies include the operations that failed, got no reply or were never sent.
 *
 * @param startedAtMs when it began, as the wall clock had it.
 * @param seconds for how long load was offered, or until the last reply if that came later.
 * @param offered the rate of an open loop, else 0.
 * @param lanes latencies by kind of operation; in an open loop counted from when each operation was due.
 * @param service latencies from send to successful reply.
 * @param beside latencies of watch events and keep-alives, which are not operations.
 * @param timeline the run by seconds.
 * @param errors failures by reason.
 * @param invalid the reasons why the figures do not describe the server.
 * @param fleet null unless the workload has one.
 * @param overload null unless the cluster did not keep up with an open loop.
 * @param earlyStop null unless the phase ended before its time.
 */
public record PhaseResult(
        long startedAtMs,
        double seconds,
        long offered,
        Map<String, Histogram> lanes,
        Histogram service,
        Map<String, Histogram> beside,
        List<Sample> timeline,
        Map<String, Long> errors,
        Counts counts,
        List<String> invalid,
        FleetResult fleet,
        Overload overload,
        EarlyStop earlyStop) {
    public static final double KEPT_UP_SHARE = 0.95;

    /**
     * The sums of a phase.
     *
     * @param operations that succeeded.
     * @param keys that replies carried or that writes touched.
     * @param bytes of values that travelled.
     * @param empty replies without a key, and locks that were taken already.
     * @param unsent operations that were due but never sent.
     * @param conflicts guarded writes that met another revision, and were sent again.
     */
    public record Counts(long operations, long keys, long bytes, long empty, long unsent, long conflicts) {
        public Counts plus(Counts other) {
            return new Counts(
                    operations + other.operations,
                    keys + other.keys,
                    bytes + other.bytes,
                    empty + other.empty,
                    unsent + other.unsent,
                    conflicts + other.conflicts);
        }
    }

    /** The result of a phase that could not begin. */
    public static PhaseResult none(Phase phase, long atMs) {
        Map<String, Histogram> lanes = new LinkedHashMap<>();
        phase.mix().lanes().forEach(lane -> lanes.put(lane, Histograms.empty()));
        return new PhaseResult(
                atMs,
                0,
                phase.rate(),
                lanes,
                Histograms.empty(),
                Map.of(),
                List.of(),
                Map.of(),
                new Counts(0, 0, 0, 0, 0, 0),
                List.of(),
                null,
                null,
                null);
    }

    /** The operations that succeeded in less than a time of at most {@link Phase#TIMEOUT_NS} after they were due. */
    public long succeededWithin(long timeNs) {
        Histogram all = all();
        return all.getCountBetweenValues(0, all.lowestEquivalentValue(timeNs) - 1);
    }

    /** Latencies of all kinds of operation together. */
    public Histogram all() {
        return Histograms.sum(lanes.values());
    }

    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Successful operations per second. */
    public double throughput() {
        return seconds == 0 ? 0 : (double) counts.operations / seconds;
    }

    /** Whether an open loop missed its rate. The latency of the last reply does not count as lag. */
    public boolean isBehind() {

        double workingSeconds = seconds - (double) service.getMinValue() / 1e9;
        return counts.unsent > 0 || (double) counts.operations < KEPT_UP_SHARE * (double) offered * workingSeconds;
    }

    /** Whether it ended before its time, so that no further phase should follow. */
    public boolean isStopped() {
        return earlyStop != null;
    }

    /** Marks the phase as stopped, and so as invalid. A null changes nothing. */
    public PhaseResult stoppedBy(EarlyStop cause) {
        return cause == null ? this : with(List.of(cause.text()), cause);
    }

    public PhaseResult withInvalid(List<String> reasons) {
        return with(reasons, earlyStop);
    }

    private PhaseResult with(List<String> reasons, EarlyStop cause) {
        List<String> both =
                Stream.concat(invalid.stream(), reasons.stream()).distinct().toList();
        return copy(beside, errors, both, fleet, overload, cause);
    }

    public PhaseResult withErrors(Map<String, Long> failures) {
        return copy(beside, errorsWith(failures), invalid, fleet, overload, earlyStop);
    }

    public PhaseResult withFleet(FleetResult value) {
        return copy(beside, errors, invalid, value, overload, earlyStop);
    }

    public PhaseResult withOverload(Overload value) {
        return copy(beside, errors, invalid, fleet, value, earlyStop);
    }

    /** Adds what was measured beside the operations. */
    public PhaseResult withBeside(String lane, Histogram latencies) {
        return copy(joined(beside, Map.of(lane, latencies)), errors, invalid, fleet, overload, earlyStop);
    }

    /** The same operations, with other findings beside them. */
    private PhaseResult copy(
            Map<String, Histogram> newBeside,
            Map<String, Long> newErrors,
            List<String> newInvalid,
            FleetResult newFleet,
            Overload newOverload,
            EarlyStop newStop) {
        return new PhaseResult(
                startedAtMs,
                seconds,
                offered,
                lanes,
                service,
                newBeside,
                timeline,
                newErrors,
                counts,
                newInvalid,
                newFleet,
                newOverload,
                newStop);
    }

    /** Adds the operations of another phase. The caller knows whether they ran together or in turn. */
    public PhaseResult plus(PhaseResult other, double newSeconds, long newOffered, List<Sample> newTimeline) {
        return new PhaseResult(
                        Math.min(startedAtMs, other.startedAtMs),
                        newSeconds,
                        newOffered,
                        joined(lanes, other.lanes),
                        Histograms.sum(List.of(service, other.service)),
                        joined(beside, other.beside),
                        newTimeline,
                        errorsWith(other.errors),
                        counts.plus(other.counts),
                        invalid,
                        fleet == null || other.fleet == null ? null : fleet.beside(other.fleet),
                        overloadWith(other),
                        earlyStop == null ? other.earlyStop : earlyStop)
                .withInvalid(other.invalid);
    }

    private Overload overloadWith(PhaseResult other) {
        if (overload == null) {
            return other.overload == null ? null : other.overloadWith(this);
        }
        long timeoutNs = overload.timeoutNs();
        return overload.plus(
                other.overload == null
                        ? new Overload(timeoutNs, other.succeededWithin(timeoutNs), 0, true)
                        : other.overload);
    }

    /** This phase and a later one, without the time between them. */
    public PhaseResult then(PhaseResult next) {
        List<Sample> both = new ArrayList<>(timeline);
        double endSeconds = both.isEmpty() ? 0 : both.get(both.size() - 1).atSeconds();
        next.timeline.forEach(each -> both.add(new Sample(
                endSeconds + each.atSeconds(),
                each.throughput(),
                each.p50Ns(),
                each.p99Ns(),
                each.maxNs(),
                each.errors())));
        return plus(next, seconds + next.seconds, offered, both);
    }

    private Map<String, Long> errorsWith(Map<String, Long> more) {
        Map<String, Long> both = new TreeMap<>(errors);
        more.forEach((reason, count) -> both.merge(reason, count, Long::sum));
        return both;
    }

    private static Map<String, Histogram> joined(Map<String, Histogram> first, Map<String, Histogram> second) {
        Map<String, Histogram> both = new LinkedHashMap<>(first);
        second.forEach((lane, times) -> both.merge(lane, times, (a, b) -> Histograms.sum(List.of(a, b))));
        return both;
    }
}
