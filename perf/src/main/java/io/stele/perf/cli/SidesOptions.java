package io.stele.perf.cli;

import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.versus.ClusterAdmin;
import io.stele.perf.versus.Scoreboard;
import io.stele.perf.versus.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What the suites that start Stele and etcd have in common: the servers, the rows, and the final table. */
final class SidesOptions {
    /** A suite, run with its servers in a scratch directory. */
    @FunctionalInterface
    interface Suite {
        void run(List<Side> sides, Path directory, Scoreboard board) throws IOException, InterruptedException;
    }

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
    private String stele =
            Path.of(System.getProperty("stele.home", ""), "bin", "stele").toString();

    @Option(names = "--flag", description = "An extra flag for Stele, as --flag=--name=value; repeatable.")
    private List<String> flags = List.of();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** The selected rows. {@code FIRST_PUTS} is written {@code first-puts}. */
    <R extends Enum<R>> Set<R> rows(Class<R> type) {
        R[] all = type.getEnumConstants();
        List<String> names = Arrays.stream(all)
                .map(row -> row.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        Set<R> rows = only.isEmpty() ? EnumSet.allOf(type) : EnumSet.noneOf(type);
        for (String name : only) {
            require(names.contains(name), "--only accepts " + String.join(", ", names) + ", not '" + name + "'");
            rows.add(all[names.indexOf(name)]);
        }
        return rows;
    }

    void require(boolean holds, String complaint) {
        if (!holds) {
            throw new ParameterException(command.commandLine(), complaint);
        }
    }

    /** Runs the suite, prints its table and returns the exit code. */
    int run(Console console, Suite suite) throws IOException, InterruptedException {
        List<Side> sides = sides();
        Scoreboard board = new Scoreboard(console.out());
        try (ScratchDirectory directory = new ScratchDirectory("stele-" + command.name())) {
            suite.run(sides, directory.path(), board);
            console.out().print("\n" + board.text());
            console.out().flush();
            if (board.failedCount() > 0) {
                return 1;
            }
            directory.onPassed();
            return 0;
        }
    }

    private List<Side> sides() {
        for (String server : servers) {
            require(List.of("stele", "etcd").contains(server), "--servers accepts stele, etcd, not '" + server + "'");
        }
        List<Side> sides = new ArrayList<>();
        if (servers.contains("stele")) {
            sides.add(new Side(ClusterAdmin.STELE, stele, flags));
        }
        if (servers.contains("etcd")) {
            sides.add(new Side(ClusterAdmin.ETCD, etcd, List.of()));
        }
        require(!sides.isEmpty(), "--servers needs stele, etcd or both");
        return sides;
    }
}
