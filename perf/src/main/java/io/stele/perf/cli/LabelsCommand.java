package io.stele.perf.cli;

import io.stele.perf.labels.LabelsPlan;
import io.stele.perf.labels.LabelsRun;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.versus.ComparisonRunner;
import io.stele.perf.versus.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench labels}: label queries against listing and filtering on etcd, and the cost of an index. */
@Command(
        name = "labels",
        description = {
            "Compares selecting ten JSON objects by label with listing and filtering on etcd.",
            "Starts etcd and two Stele nodes of different size. Also measures indexed puts, puts outside the index and",
            "the heap. The compared loads alternate, after two unmeasured rounds.",
            "Takes some minutes and 10 GB in the temporary directory. Exits with 1 if a request or a result is wrong."
        })
final class LabelsCommand extends ConsoleCommand {
    private static final int COUNT_MAX = 10_000_000;
    private static final int ROUNDS_MAX = 20;
    private static final int VALUE_SIZE_MAX = 1 << 20;

    @Option(names = "--objects", paramLabel = "N", description = "Objects in Stele and etcd. Default: ${DEFAULT-VALUE}")
    private int objects = 100_000;

    @Option(
            names = "--large-objects",
            paramLabel = "N",
            description = "Objects in the second Stele node. Default: ${DEFAULT-VALUE}")
    private int largeObjects = 1_000_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each object. Default: ${DEFAULT-VALUE}")
    private int valueSize = 3_000;

    @Option(names = "--puts", paramLabel = "N", description = "Puts per round. Default: ${DEFAULT-VALUE}")
    private int puts = 20_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds. Default: ${DEFAULT-VALUE}")
    private int rounds = 5;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Length of each round of queries on Stele. Default: 1s")
    private Duration duration = Duration.ofSeconds(1);

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd executable. Default: etcd on the PATH")
    private String etcd = "etcd";

    @Override
    public Integer call() throws IOException, InterruptedException {
        LabelsPlan plan = plan();
        Side stele = Side.stele(Side.thisBuild(), List.of());
        return ComparisonRunner.run(spec.name(), out(), runner -> {
            String peer =
                    runner.start("etcd", Side.etcd(etcd), 1, false).endpoints().get(0);
            String small = runner.start("small", stele, 1, false).endpoints().get(0);
            String large = runner.start("large", stele, 1, false).endpoints().get(0);
            new LabelsRun(plan, this::print).run(small, large, peer);
        });
    }

    private void print(String name, String figure) {
        print(String.format(Locale.ROOT, "%-34s %s", name, figure));
    }

    private LabelsPlan plan() {
        between("--objects", objects, LabelsPlan.OBJECTS_STEP, COUNT_MAX);
        between("--large-objects", largeObjects, objects, COUNT_MAX);
        between("--value-size", valueSize, LabelsPlan.VALUE_SIZE_MIN, VALUE_SIZE_MAX);
        between("--rounds", rounds, 1, ROUNDS_MAX);
        between("--puts", puts, 1, COUNT_MAX / ROUNDS_MAX);
        require(
                objects % LabelsPlan.OBJECTS_STEP == 0 && largeObjects % LabelsPlan.OBJECTS_STEP == 0,
                "--objects and --large-objects must be multiples of " + LabelsPlan.OBJECTS_STEP);
        return new LabelsPlan(objects, largeObjects, valueSize, puts, rounds, duration);
    }

    private void between(String option, int value, int min, int max) {
        require(value >= min && value <= max, option + " must be between " + min + " and " + max + ", not " + value);
    }
}
