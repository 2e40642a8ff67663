package io.stele.perf.cli;

import io.stele.perf.versus.EverydayPlan;
import io.stele.perf.versus.EverydaySuite;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench everyday}: Stele beside etcd when they are cold, lightly loaded, idle or driven over gRPC. */
@Command(
        name = "everyday",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts Stele and etcd on this machine and compares them in everyday states, in alternating rounds.",
            "gRPC connections are spread over all members. CPU is that of all members together. Rows:",
            "  first-request              one member: start to ready, then connecting and one gRPC put",
            "  first-puts                 three new members: the first --keys gRPC puts, 256 at a time",
            "  light-load                 three new members: 500 gRPC puts/s of 2 KB, for two windows",
            "  grpc-gets, grpc-puts       one warm member, 256 requests at a time",
            "  native-gets, native-puts   the same, with Stele's native protocol",
            "  puts-4k, puts-512k         three warm members: gRPC puts, 256 and 18 at a time",
            "  idle                       three members: CPU in one window, half a window after the start",
            "  revoke                     three members: revoking a lease with --lease-keys keys",
            "Takes about 25 minutes by default. Exits with 1 if a request failed."
        })
final class EverydayCommand implements Callable<Integer> {
    @Mixin
    private SidesOptions options;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per row and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Length of each round of the warm rows. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Unmeasured load before each warm row; a third of it for puts-512k. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(
            names = "--client-warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Load on a throwaway server before the rows of new members. Default: 8s")
    private Duration clientWarmUp = Duration.ofSeconds(8);

    @Option(
            names = "--window",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Length of a window of light-load and idle. Default: 40s")
    private Duration window = Duration.ofSeconds(40);

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Size of the key space, and puts of first-puts. Default: ${DEFAULT-VALUE}")
    private long keys = 100_000;

    @Option(
            names = "--lease-keys",
            paramLabel = "N",
            description = "Keys of the revoked lease. Default: ${DEFAULT-VALUE}")
    private long leaseKeys = 200_000;

    private final Console console;

    EverydayCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.require(
                rounds > 0 && keys > 0 && leaseKeys > 0 && !duration.isZero() && !window.isZero(),
                "--rounds, --keys, --lease-keys, --duration and --window must be positive");
        EverydayPlan plan = new EverydayPlan(
                options.rows(EverydayPlan.Row.class), rounds, duration, warmUp, clientWarmUp, window, keys, leaseKeys);
        return options.run(console, (sides, runner) -> new EverydaySuite(plan, sides, runner).run());
    }
}
