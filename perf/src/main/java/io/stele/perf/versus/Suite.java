package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.option.Subcommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** A workload that starts Stele and etcd. {@code R} names its rows, which {@code --only} selects. */
abstract class Suite<R extends Enum<R>> extends Subcommand {
    static final int VALUE_SIZE_MAX = 1 << 20;

    final Set<R> rows;
    final List<Side> sides = new ArrayList<>();
    ComparisonRunner runner;
    Scoreboard board;

    private final List<R> allRows;

    @Option(names = "--only", split = ",", paramLabel = "ROW", description = "The rows to measure. Default: all")
    private List<String> only = List.of();

    @Option(
            names = "--servers",
            split = ",",
            paramLabel = "stele|etcd",
            description = "The servers to measure. Default: both")
    private List<String> servers = List.of("stele", "etcd");

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd executable. Default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(names = "--stele", paramLabel = "PROGRAM", description = "The Stele executable. Default: this build's")
    private String stele = Side.thisBuild();

    @Option(
            names = "--release",
            paramLabel = "PROGRAM",
            description = "The stele executable of an earlier release, to measure in etcd's place.")
    private String release;

    @Option(names = "--flag", description = "An extra flag for Stele, as --flag=--name=value; repeatable.")
    private List<String> flags = List.of();

    Suite(Class<R> rowType) {
        rows = EnumSet.noneOf(rowType);
        allRows = List.of(rowType.getEnumConstants());
    }

    /** Checks the workload's own options. */
    abstract void check();

    abstract void run() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        require(
                spec.parent().commandLine().getParseResult().matchedArgs().isEmpty(),
                "options belong after the workload's name");
        List<String> names = allRows.stream()
                .map(row -> row.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        for (String name : only.isEmpty() ? names : only) {
            require(names.contains(name), "--only accepts " + String.join(", ", names) + ", not '" + name + "'");
            rows.add(allRows.get(names.indexOf(name)));
        }
        check();
        for (String server : servers) {
            require(List.of("stele", "etcd").contains(server), "--servers accepts stele, etcd, not '" + server + "'");
        }
        Stream.of(Side.stele(stele, flags), release == null ? Side.etcd(etcd) : Side.release(release))
                .filter(side -> servers.contains(side.isBaseline() ? "etcd" : "stele"))
                .forEach(sides::add);
        require(!sides.isEmpty(), "--servers needs stele, etcd or both");
        return ComparisonRunner.run(spec.name(), out(), started -> {
            runner = started;
            board = started.board();
            run();
        });
    }

    static void requireAllKeys(BenchCluster cluster, LoadKeys keys, long count) {
        if (count != keys.keyCount()) {
            throw new BenchException(
                    cluster.side().name() + " has " + count + " of " + keys.keyCount() + " keys after kill -9");
        }
    }
}
