package io.stele.perf.cli;

import io.stele.perf.versus.ComparisonRunner;
import io.stele.perf.versus.Side;
import java.io.IOException;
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

/** What the suites that start Stele and etcd have in common: the choice of servers and rows. */
final class SidesOptions {
    /** What to measure on the chosen servers. */
    @FunctionalInterface
    interface Suite {
        void run(List<Side> sides, ComparisonRunner runner) throws IOException, InterruptedException;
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
    private String stele = Side.thisBuild();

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

    void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(command.commandLine(), message);
        }
    }

    /** Runs the suite, prints its table and returns the exit code. */
    int run(Console console, Suite suite) throws IOException, InterruptedException {
        List<Side> sides = sides();
        return ComparisonRunner.run(command.name(), console.out(), runner -> suite.run(sides, runner));
    }

    private List<Side> sides() {
        for (String server : servers) {
            require(List.of("stele", "etcd").contains(server), "--servers accepts stele, etcd, not '" + server + "'");
        }
        List<Side> sides = new ArrayList<>();
        if (servers.contains("stele")) {
            sides.add(Side.stele(stele, flags));
        }
        if (servers.contains("etcd")) {
            sides.add(Side.etcd(etcd));
        }
        require(!sides.isEmpty(), "--servers needs stele, etcd or both");
        return sides;
    }
}
