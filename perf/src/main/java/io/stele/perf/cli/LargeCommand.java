package io.stele.perf.cli;

import io.stele.perf.versus.LargePlan;
import io.stele.perf.versus.LargeSuite;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench large}: Stele beside etcd with millions of keys. */
@Command(
        name = "large",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Loads Stele and etcd in turn with keys of 32 bytes in random order, 256 at a time, and compares them.",
            "Needs Linux, GNU dd, and three times the data per member in the temporary directory. Rows:",
            "  load        always measured: rate, bytes written, data directory and memory",
            "  restart     kill -9 at the end of the load, then a clean restart",
            "  warm-gets   random gets, after a warm-up of the same length",
            "  cold-gets   200 gets, one at a time, after a restart without the store's files in the page cache",
            "  cold-puts   random puts after such a restart; with several members also the elections",
            "  delete      memory before and after deleting 90 %% of the keys and compacting",
            "Takes about an hour by default. Exits with 1 if a request failed."
        })
final class LargeCommand implements Callable<Integer> {
    private static final int VALUE_SIZE_MAX = 1 << 20;
    private static final int MEMBERS_MAX = 7;

    @Mixin
    private SidesOptions options;

    @Option(names = "--keys", paramLabel = "N", description = "Keys to load. Default: ${DEFAULT-VALUE}")
    private long keys = 10_000_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 512;

    @Option(names = "--members", paramLabel = "N", description = "Members of each cluster. Default: ${DEFAULT-VALUE}")
    private int members = 1;

    @Option(names = "--rounds", paramLabel = "N", description = "Loads per server. Default: ${DEFAULT-VALUE}")
    private int rounds = 1;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Length of warm-gets and cold-puts, and of the wait after the deletes. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(names = "--native", description = "Drive Stele over its native protocol. Default: gRPC for both")
    private boolean isNative;

    private final Console console;

    LargeCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.require(
                rounds > 0 && keys > 0 && !duration.isZero(), "--rounds, --keys and --duration must be positive");
        options.require(members > 0 && members <= MEMBERS_MAX, "--members must be between 1 and " + MEMBERS_MAX);
        options.require(valueSize <= VALUE_SIZE_MAX, "--value-size must be at most " + VALUE_SIZE_MAX);
        LargePlan plan =
                new LargePlan(options.rows(LargePlan.Row.class), rounds, members, keys, valueSize, isNative, duration);
        return options.run(console, (sides, runner) -> new LargeSuite(plan, sides, runner).run());
    }
}
