package io.stele.perf.cli;

import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import io.stele.perf.watch.Putter;
import io.stele.perf.watch.WatchPlan;
import io.stele.perf.watch.WatchResult;
import io.stele.perf.watch.WatchRun;
import io.stele.perf.watch.WatchedServers;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench watch}: event latency, and a check that no event is lost. */
@Command(
        name = "watch",
        description = {
            "Measures watch lag and checks that every watcher receives each event once and in order.",
            "Lag is the time from sending a put to receiving its event.",
            "Exits with 1 if a put failed, or an event was lost, repeated or out of order."
        })
final class WatchCommand extends CheckCommand {
    private static final int KEY_LENGTH = 21;

    @Option(
            names = "--watchers",
            paramLabel = "N",
            description = "Watchers of the whole prefix. Default: ${DEFAULT-VALUE}")
    private int watchers = 1000;

    @Option(
            names = "--key-watchers",
            paramLabel = "N",
            description = "Watchers of a single key. Default: ${DEFAULT-VALUE}")
    private int keyWatchers;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections that the watchers share. Default: ${DEFAULT-VALUE}")
    private int connections = 20;

    @Option(names = "--rate", paramLabel = "N", description = "Puts per second. Default: ${DEFAULT-VALUE}")
    private long rate = 1000;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of the run. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Load before the run, reported apart as the cold start; none with --behind. Default: 5s")
    private Duration warmUp = Duration.ofSeconds(5);

    @Option(names = "--keys", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    private long keys = 1000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value, at least 24. Default: 256")
    private int valueSize = 256;

    @Option(
            names = "--behind",
            paramLabel = "N",
            description = "Start the watchers this many revisions in the past. Default: none")
    private long behind;

    @Option(
            names = "--stall-connections",
            paramLabel = "N",
            description = "Connections that stop reading. Default: none")
    private int stallConnections;

    @Option(names = "--stall", paramLabel = "TIME", description = "Length of each stall. Default: 20s")
    private Duration stall = Duration.ofSeconds(20);

    @Option(names = "--stall-every", paramLabel = "TIME", description = "Interval between stalls. Default: 60s")
    private Duration stallEvery = Duration.ofSeconds(60);

    @Option(
            names = "--kill-every",
            paramLabel = "TIME",
            description = "With --members: how often the leader is killed. Default: never")
    private Duration killEvery = Duration.ZERO;

    @Mixin
    private AccessOptions access;

    @Override
    int run() throws IOException, InterruptedException {
        require(
                connections > 0 && rate > 0 && keys > 0 && watchers + keyWatchers > 0 && valueSize >= 24,
                "counts and rates must be positive, and --value-size at least 24");
        require(stallConnections == 0 || stall.compareTo(stallEvery) < 0, "--stall must be shorter than --stall-every");
        require(killEvery.isZero() || members > 1, "--kill-every needs --members");
        double puts =
                (double) behind + (double) rate * (double) duration.plus(warmUp).toSeconds();
        StoreFootprint footprint = StoreFootprint.under(
                        "watch/", "\\d{10,}", 0, puts * Permit.storedBytes(KEY_LENGTH, valueSize))
                .withKeys(keys, KEY_LENGTH);
        Check check = (cluster, opened, reservation, own, supervisor) -> report(
                own == null
                        ? runOnOthers(plan(reservation), cluster, opened, supervisor)
                        : WatchRun.run(plan(reservation), target, cluster.access(), own, own::put, supervisor),
                supervisor.isStopped());
        return passes(access, footprint, check) ? 0 : 1;
    }

    private WatchPlan plan(Reservation reservation) {
        return new WatchPlan(
                reservation.prefix(),
                watchers,
                keyWatchers,
                connections,
                rate,
                (int) warmUp.toSeconds(),
                (int) duration.toSeconds(),
                keys,
                valueSize,
                behind,
                Math.min(stallConnections, connections),
                (int) stall.toSeconds(),
                (int) stallEvery.toSeconds(),
                (int) killEvery.toSeconds());
    }

    private WatchResult runOnOthers(
            WatchPlan plan, AccessOptions.Connection cluster, Target opened, Supervisor supervisor) {
        List<ServerMemory> memories = cluster.endpoints().stream()
                .map(each -> ServerMemory.of(0, each))
                .toList();
        try (LoadClient loadClient = opened.connect()) {
            Putter puts = (key, value, completion) -> loadClient.put(key, value, 0, value.length, completion);
            return WatchRun.run(
                    plan, target, cluster.access(), WatchedServers.at(cluster.endpoints(), memories), puts, supervisor);
        } finally {
            memories.forEach(ServerMemory::close);
        }
    }

    private Findings report(WatchResult result, boolean isStopped) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("watchers of all keys", Figures.count(watchers));
        options.put("watchers of one key", Figures.count(keyWatchers));
        options.put("connections", String.valueOf(connections));
        options.put("puts", Figures.count(rate) + "/s");
        options.put("members", String.valueOf(members));
        Findings findings = new Findings("watch " + target, options);
        findings.figure(
                "watchers",
                Figures.count(watchers) + " of all keys, " + Figures.count(keyWatchers) + " of one, on " + connections
                        + " connections; " + Figures.count(rate) + " puts/s");
        if (result.coldPutLatency().getTotalCount() > 0) {
            findings.figure(
                    "cold start",
                    "first " + warmUp.toSeconds() + " s: puts " + Findings.times(result.coldPutLatency()) + "; lag "
                            + Findings.times(result.coldLag()));
            findings.latency("puts, cold", result.coldPutLatency());
            findings.latency("lag, cold", result.coldLag());
        }
        findings.figure(
                "puts",
                Figures.count(result.puts()) + ", failed " + Figures.count(result.failedPuts()) + "; "
                        + Findings.times(result.putLatency()));
        findings.latency("puts", result.putLatency());
        if (stallConnections > 0) {
            reportStalls(findings, result);
        }
        if (result.kills() > 0) {
            findings.figure(
                    "after kills", result.kills() + " kills; puts " + Findings.times(result.killedPutLatency()));
            findings.latency("puts after kills", result.killedPutLatency());
        }
        if (result.catchUpLatency() != null) {
            findings.figure(
                    "caught up",
                    Figures.count(behind) + " puts by " + Figures.count(watchers) + " watchers in "
                            + Figures.time(result.caughtUpNs()) + " ("
                            + Figures.count(behind * watchers / (result.caughtUpNs() / 1e9))
                            + " events/s; wanted: a tenth of etcd's time); puts meanwhile "
                            + Findings.times(result.catchUpLatency()));
            findings.latency("puts while catching up", result.catchUpLatency());
        } else if (behind > 0) {
            findings.figure("caught up", "not before the end");
        }
        findings.figure(
                "events",
                Figures.count(result.events()) + "; lag of those that never stalled " + Findings.times(result.lag()));
        findings.latency("lag", result.lag());
        if (!isStopped) {
            findings.figure("settled", Figures.time(result.settledNs()) + " after the last put");
        }
        if (!isStopped && result.violations().isEmpty()) {
            findings.figure("verified", "every watcher's events are the log's, once and in order");
        }
        findings.violations(result.violations());
        if (result.failedPuts() > 0) {
            findings.violations(List.of(Figures.count(result.failedPuts()) + " puts failed"));
        }
        return findings;
    }

    /** Prints the effect of stalled connections on other clients, beside its target. */
    private static void reportStalls(Findings findings, WatchResult result) {
        Histogram calm = result.calmPutLatency();
        Histogram stalled = result.stalledPutLatency();
        findings.figure("puts, calm", "before any connection stalled " + Findings.times(calm));
        findings.figure("puts, stalled", "while connections did not read " + Findings.times(stalled));
        if (calm.getTotalCount() > 0 && stalled.getTotalCount() > 0) {
            double ratio = stalled.getValueAtPercentile(99) / (double) calm.getValueAtPercentile(99);
            findings.figure("p99, ratio", String.format(Locale.ROOT, "%.2f (wanted: at most 1.10)", ratio));
        }
        long growth = result.stalledGrowthBytes();
        findings.figure(
                "memory",
                (growth > 0 ? "+" + Figures.bytes(growth) : "no growth seen")
                        + " while connections did not read (wanted: at most 64 MiB)");
        findings.latency("puts before stalls", calm);
        findings.latency("puts while stalled", stalled);
    }
}
