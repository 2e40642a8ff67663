package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Threshold;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code stele-bench put|range|txn|delete|mixed|list}: one run of a workload that flags describe. */
@Command
final class LoadCommand extends GuardedCommand {

    private static final int KEY_SIZE_DEFAULT = 32;

    private static final Duration DURATION_DEFAULT = Duration.ofSeconds(10);

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Concurrent clients. Default: 1; with --rate " + Workload.OPEN_LOOP_CLIENTS_DEFAULT)
    private int clients;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Outstanding requests per client. Default: ${DEFAULT-VALUE}")
    private int inFlight = 1;

    @Option(names = "--total", paramLabel = "N", description = "Stop after this many operations.")
    private long total;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Stop after this time, such as 500ms, 10s or 2m. Default: 10s, or unlimited with --total")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before the run. Default: 3s to 20s, until JIT compilation settles")
    private Duration warmUp;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Operations per second (open loop); latency counts from the scheduled start. Default: closed loop")
    private long rate;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 256;

    @Option(
            names = "--key-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each key. Default: ${DEFAULT-VALUE}")
    private int keySize = KEY_SIZE_DEFAULT;

    @Option(names = "--key-space", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    private long keySpace = 100_000;

    @Option(
            names = "--key-prefix",
            paramLabel = "TEXT",
            description = "Key prefix, which must hold no other keys. "
                    + "Default: bench/<value size>/<key space>/, and key<key size>/ instead of "
                    + "bench/ where --key-size is not " + KEY_SIZE_DEFAULT)
    private String keyPrefix;

    @Option(names = "--sequential", description = "Keys in ascending order. Default: at random")
    private boolean sequential;

    @Option(names = "--serializable", description = "Use serializable reads. Default: linearizable")
    private boolean serializable;

    @Option(names = "--read-ratio", paramLabel = "0..1", description = "Fraction of gets in a mixed load. Default: 0.8")
    private Double readRatio;

    @Option(names = "--limit", paramLabel = "N", description = "Keys per list. Default: 0, the whole key space")
    private long limit;

    @Option(names = "--no-load", description = "Do not create missing keys before the run.")
    private boolean noLoad;

    @Option(
            names = "--keep",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Leave the keys for later runs. Default: only after a fill, which is put --sequential"
                    + " with --total equal to --key-space")
    private Boolean keep;

    private boolean isPrefixGiven;

    @Mixin
    private SingleRun single;

    @Mixin
    private EngineOptions engine;

    @Mixin
    private AccessOptions access;

    private final Shorthand shorthand;

    private LoadCommand(Shorthand shorthand) {
        this.shorthand = shorthand;
    }

    static CommandLine of(Shorthand shorthand) {
        CommandLine command = new CommandLine(new LoadCommand(shorthand));
        command.getCommandSpec().name(shorthand.label()).usageMessage().description(shorthand.description);
        if (shorthand == Shorthand.RANGE) {
            command.getCommandSpec().aliases("get");
        }
        return command;
    }

    @Override
    int run() throws IOException, InterruptedException {
        Workload workload;
        try {
            workload = workload();
            engine.check(workload);
            single.check();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        try (Experiment experiment = engine.experiment(
                console(),
                access.connection(),
                engine.target,
                workload,
                engine.placement(keyPrefix, !isPrefixGiven, !noLoad, 1))) {
            experiment.prepare();
            Summary summary = single.measure(experiment, engine.report, Map.of());
            print(ResultText.of(summary, engine.report));
            boolean isComplete =
                    summary.operations() > 0 && summary.errorCount() + summary.unsent() == 0 && !summary.stopped();
            if (keeps(isComplete)) {
                experiment.keep();
            }
            if (workload.thresholds().isEmpty()) {
                // There is no threshold to check, and scripts that only want load rely on this.
                return isComplete ? 0 : 1;
            }
            return summary.verdict().exitCode();
        }
    }

    /** Checks the options together and fills in defaults that depend on others. Throws with the line to show. */
    private Workload workload() {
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
                single.thresholds.stream()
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

    /** Writing every key once is how scripts fill a store for the runs that follow. */
    private boolean keeps(boolean isComplete) {
        return keep != null ? keep : isComplete && shorthand == Shorthand.PUT && sequential && total == keySpace;
    }

    /** The commands that describe a workload with flags instead of a file. */
    enum Shorthand {
        PUT(Operation.PUT, "Puts keys of the key space."),
        RANGE(Operation.GET, "Gets one key at a time, linearizably unless --serializable."),
        TXN(Operation.TXN, "Compares a key's mod revision and puts it in the same transaction."),
        DELETE(Operation.DELETE, "Deletes the keys of the key space one at a time, in order, each once."),
        MIXED(Operation.GET, "Gets and puts, in the proportion of --read-ratio."),
        LIST(Operation.LIST, "Lists the whole key space with its values in one request, or --limit keys of it.");

        private final Operation operation;
        private final String description;

        Shorthand(Operation operation, String description) {
            this.operation = operation;
            this.description = description;
        }

        Mix mix(double readRatio) {
            return this == MIXED
                    ? new Mix(Map.of(operation, readRatio, Operation.PUT, 1 - readRatio))
                    : Mix.of(operation);
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
