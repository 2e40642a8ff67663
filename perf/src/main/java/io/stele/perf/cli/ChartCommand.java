package io.stele.perf.cli;

import io.stele.perf.option.Subcommand;
import io.stele.perf.report.SearchReport;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele-bench chart}: several stores in one image. */
@Command(
        name = "chart",
        description = "Draws latency against load as SVG, from reports of searches or of runs at fixed rates.")
final class ChartCommand extends Subcommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "[NAME=]REPORT",
            description = "Reports of one name form one curve. Default name: the workload and the server")
    private List<String> reports;

    @Option(names = "--output", paramLabel = "FILE", description = "The image. Default: ${DEFAULT-VALUE}")
    private Path output = Path.of("latency.svg");

    @Option(names = "--over-time", description = "Draw latency against time instead, from one run of each store.")
    private boolean isOverTime;

    @Override
    public Integer call() throws IOException {
        Map<String, List<SearchReport.Step>> stores = new LinkedHashMap<>();
        Map<String, Timeline> timelines = new LinkedHashMap<>();
        for (String report : reports) {
            int equals = report.indexOf('=');
            Path path = Path.of(report.substring(equals + 1));
            String name = equals > 0
                    ? report.substring(0, equals)
                    : Summary.read(path).title();
            if (isOverTime) {
                require(!timelines.containsKey(name), "--over-time needs another name for each report: " + name);
                timelines.put(name, Timeline.read(path));
            } else {
                stores.computeIfAbsent(name, none -> new ArrayList<>()).addAll(SearchReport.read(path));
            }
        }
        String svg = isOverTime ? Timeline.svg(timelines) : SearchReport.svg(stores);
        print("chart  " + Files.writeString(output, svg));
        return 0;
    }
}
