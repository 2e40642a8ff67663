package io.stele.perf.cli;

import io.stele.perf.versus.ChurnPlan;
import io.stele.perf.versus.ChurnSuite;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench churn}: Stele beside etcd under overwrites and compactions. */
@Command(
        name = "churn",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Loads one member of Stele and of etcd in turn, overwrites its keys at a fixed rate and compacts.",
            "Reports bytes written, directory size, memory, CPU, latency and the restart after kill -9.",
            "Needs Linux. Bytes written are those of the whole device, so keep the machine quiet. Rows:",
            "  uniform   every key is equally likely",
            "  skewed    key n is chosen with a probability of about 1/n",
            "  mixed     values of 100 B to 200 KB, each doubling equally likely",
            "Takes about 15 minutes by default. Exits with 1 if a request failed."
        })
final class ChurnCommand implements Callable<Integer> {
    private static final int VALUE_SIZE_MAX = 1 << 20;

    @Mixin
    private SidesOptions options;

    @Option(names = "--keys", paramLabel = "N", description = "Keys to load. Default: ${DEFAULT-VALUE}")
    private long keys = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value, except in the mixed row. Default: ${DEFAULT-VALUE}")
    private int valueSize = 10_000;

    @Option(
            names = "--value-size-max",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Values then have any size from --value-size to this.")
    private Integer valueSizeMax;

    @Option(
            names = "--history",
            paramLabel = "N",
            description = "Revisions that each compaction keeps. Default: ${DEFAULT-VALUE}")
    private long history = 20_000;

    @Option(names = "--rate", paramLabel = "N", description = "Overwrites per second. Default: ${DEFAULT-VALUE}")
    private long rate = 1_000;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Time between compactions. Default: 20s")
    private Duration interval = Duration.ofSeconds(20);

    @Option(
            names = "--warm-up-cycles",
            paramLabel = "N",
            description = "Unmeasured intervals. Default: ${DEFAULT-VALUE}")
    private int warmUpCycles = 2;

    @Option(names = "--cycles", paramLabel = "N", description = "Measured intervals. Default: ${DEFAULT-VALUE}")
    private int cycles = 4;

    @Option(names = "--native", description = "Drive Stele over its native protocol. Default: gRPC for both")
    private boolean isNative;

    private final Console console;

    ChurnCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int sizeMax = valueSizeMax == null ? valueSize : valueSizeMax;
        options.require(
                keys > 0 && rate > 0 && cycles > 0 && valueSize > 0 && interval.toMillis() > 0,
                "--keys, --rate, --cycles, --value-size and --interval must be positive");
        options.require(history >= 0 && warmUpCycles >= 0, "--history and --warm-up-cycles must not be negative");
        options.require(
                valueSize <= sizeMax && sizeMax <= VALUE_SIZE_MAX,
                "--value-size must be at most --value-size-max, and both at most " + VALUE_SIZE_MAX);
        ChurnPlan plan = new ChurnPlan(
                options.rows(ChurnPlan.Row.class),
                ChurnPlan.keys(keys, valueSize, sizeMax),
                history,
                rate,
                interval,
                warmUpCycles,
                cycles,
                isNative);
        return options.run(console, (sides, runner) -> new ChurnSuite(plan, sides, runner).run());
    }
}
