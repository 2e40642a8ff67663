package io.stele.perf.cli;

import io.stele.perf.load.DiskBaseline;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Subcommand;
import io.stele.perf.report.Latency;
import io.stele.perf.report.TextTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench disk}: what a durable write costs without a store around it. */
@Command(
        name = "disk",
        description = "Measures a bare write and fdatasync, one at a time, to a file that is already full of zeros.")
final class DiskCommand extends Subcommand {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory on the disk to measure. Default: the working directory")
    private final Path directory = Path.of("");

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Bytes per write. Default: ${DEFAULT-VALUE}")
    private int size = 256;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of the measurement. Default: 3s")
    private Duration duration = Duration.ofSeconds(3);

    @Override
    public Integer call() throws Exception {
        Latency latency = Latency.of(DiskBaseline.measure(directory.toAbsolutePath(), size, duration.toNanos()));
        print("disk " + directory.toAbsolutePath() + ": write + fdatasync of " + size + " B, " + latency.count()
                + " times");
        out().print(TextTable.format(Latency.COLUMNS, List.of(latency.row("latency"))));
        return 0;
    }
}
