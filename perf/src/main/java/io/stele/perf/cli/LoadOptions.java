package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.workload.Threshold;
import io.stele.perf.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The flags that describe the workload of a {@link Shorthand}. */
final class LoadOptions {

    private static final int KEY_SIZE_DEFAULT = 32;

    private static final Duration DURATION_DEFAULT = Duration.ofSeconds(10);

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Concurrent clients. Default: 1; with --rate " + Workload.OPEN_LOOP_CLIENTS_DEFAULT)
    int clients;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Outstanding requests per client. Default: ${DEFAULT-VALUE}")
    int inFlight = 1;

    @Option(names = "--total", paramLabel = "N", description = "Stop after this many operations.")
    long total;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Stop after this time, such as 500ms, 10s or 2m. Default: 10s, or unlimited with --total")
    Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before the run. Default: 3s to 20s, until JIT compilation settles")
    Duration warmUp;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Operations per second (open loop); latency counts from the scheduled start. Default: closed loop")
    long rate;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: ${DEFAULT-VALUE}")
    int valueSize = 256;

    @Option(
            names = "--key-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each key. Default: ${DEFAULT-VALUE}")
    int keySize = KEY_SIZE_DEFAULT;

    @Option(names = "--key-space", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    long keySpace = 100_000;

    @Option(
            names = "--key-prefix",
            paramLabel = "TEXT",
            description = "Key prefix, which must hold no other keys. "
                    + "Default: bench/<value size>/<key space>/, and key<key size>/ instead of "
                    + "bench/ where --key-size is not " + KEY_SIZE_DEFAULT)
    String keyPrefix;

    @Option(names = "--sequential", description = "Keys in ascending order. Default: at random")
    boolean sequential;

    @Option(names = "--serializable", description = "Use serializable reads. Default: linearizable")
    boolean serializable;

    @Option(names = "--read-ratio", paramLabel = "0..1", description = "Fraction of gets in a mixed load. Default: 0.8")
    Double readRatio;

    @Option(names = "--limit", paramLabel = "N", description = "Keys per list. Default: 0, the whole key space")
    long limit;

    @Option(names = "--no-load", description = "Do not create missing keys before the run.")
    boolean noLoad;

    @Option(
            names = "--keep",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Leave the keys for later runs. Default: only after a fill, which is put --sequential"
                    + " with --total equal to --key-space")
    Boolean keep;

    private boolean isPrefixGiven;

    /** Checks the options together and fills in defaults that depend on others. Throws with the line to show. */
    Workload workload(Shorthand shorthand, List<String> thresholds) {
        Usage.between("--clients", clients, 0, Workload.CLIENTS_MAX);
        Usage.between("--in-flight", inFlight, 1, Workload.CLIENTS_MAX);

        Usage.between("--total", total, 0, Long.MAX_VALUE);
        Usage.between("--rate", rate, 0, Workload.RATE_MAX);
        Usage.between("--value-size", valueSize, 0, Workload.VALUE_SIZE_MAX);
        Usage.between("--key-space", keySpace, 1, Workload.KEYS_MAX);
        Usage.between("--limit", limit, 0, Long.MAX_VALUE);
        if (clients == 0) {
            clients = rate > 0 ? Workload.OPEN_LOOP_CLIENTS_DEFAULT : 1;
        }

        Usage.between("--clients times --in-flight", (long) clients * inFlight, 1, Workload.CLIENTS_MAX);
        Usage.require(duration == null || !duration.isZero(), "--duration must be above 0");
        if (duration == null && total == 0) {
            duration = DURATION_DEFAULT;
        }
        if (shorthand == Shorthand.DELETE) { // each key once, because deleting a missing key is a different load
            sequential = true;
            total = total == 0 ? keySpace : Math.min(total, keySpace);
        }

        Usage.require(readRatio == null || shorthand == Shorthand.MIXED, "--read-ratio applies only to mixed");
        readRatio = readRatio == null ? 0.8 : readRatio;
        Usage.require(readRatio >= 0 && readRatio <= 1, "--read-ratio must be between 0 and 1, not " + readRatio);
        Usage.require(limit == 0 || shorthand == Shorthand.LIST, "--limit applies only to list");
        Usage.require(!serializable || shorthand != Shorthand.PUT, "--serializable applies only to reads");
        concludeKeys();
        Mix mix = shorthand.mix(readRatio);
        return new Workload(
                shorthand.label(),
                mix,
                new Workload.Data(
                        keySpace,
                        keySize,
                        sequential ? Workload.Distribution.SEQUENTIAL : Workload.Distribution.UNIFORM,
                        valueSize,
                        valueSize),
                new Workload.Pace(
                        rate,
                        clients,
                        inFlight,
                        total,
                        duration == null ? Duration.ZERO : duration,
                        warmUp,
                        Duration.ZERO),
                serializable,
                limit,
                Workload.Watchers.NONE,
                Workload.Leases.NONE,
                Workload.Relists.NONE,
                null,
                thresholds.stream()
                        .map(text -> Threshold.parse(text, mix.lanes()))
                        .toList());
    }

    private void concludeKeys() {
        isPrefixGiven = keyPrefix != null;
        if (!isPrefixGiven) {
            // Each value size gets its own keys, with a prefix as long as "bench".
            String first = keySize == KEY_SIZE_DEFAULT ? "bench" : "key" + keySize;
            keyPrefix = first + "/" + valueSize + "/" + keySpace + "/";
        }
        Usage.prefix("--key-prefix", keyPrefix);
        int needed = LoadKeys.lengthNeeded(keyPrefix, keySpace);
        Usage.require(
                keySize >= needed,
                "--key-size " + keySize + " is too small: '" + keyPrefix + "' and the number of a key need " + needed);
    }

    Experiment.Placement placement(EngineOptions engine, int runs) {
        return engine.placement(keyPrefix, !isPrefixGiven, !noLoad, runs);
    }

    /** Writing every key once is how scripts fill a store for the runs that follow. */
    boolean keeps(Shorthand shorthand, boolean isComplete) {
        return keep != null ? keep : isComplete && shorthand == Shorthand.PUT && sequential && total == keySpace;
    }

    /** What the reports of these commands have beyond a workload's settings. */
    Map<String, String> reported() {
        return Map.of("read-ratio", String.valueOf(readRatio));
    }
}
