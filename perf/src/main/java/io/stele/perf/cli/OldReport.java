package io.stele.perf.cli;

import io.stele.perf.load.BenchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Renames the files of an earlier report to *.old, so that they cannot pass for those of a run that did not start. */
final class OldReport {
    private static final String FLAG = "--report";

    private OldReport() {}

    /** Reads the arguments itself, because picocli stops at the first wrong one. */
    static void setAside(CommandLine command, List<String> arguments) {
        Object own = command.getCommand();
        // The commands that read reports decide for themselves.
        if (!(own instanceof GuardedCommand)
                || own instanceof CompareCommand
                || command.getCommandSpec().findOption(FLAG) == null
                || Stream.of("--dry-run", "--help", "-h", "--version", "-V").anyMatch(arguments::contains)) {
            return;
        }
        for (int i = 1; i < arguments.size(); i++) {
            if (arguments.get(i - 1).equals(FLAG) || arguments.get(i).startsWith(FLAG + "=")) {
                setAside(Path.of(arguments.get(i).replaceFirst("^" + FLAG + "=", "")));
            }
        }
    }

    static void setAside(Path directory) {
        setAside(directory, List.of("summary.json", "search.json", "verdict.json", "latency.hlog", "latency.svg"));
    }

    /** A page counts as a report's only beside one of these files. The directory may be null. */
    static void setAside(Path directory, List<String> names) {
        if (directory == null || names.stream().map(directory::resolve).noneMatch(Files::exists)) {
            return;
        }
        Stream.concat(names.stream(), Stream.of("index.html"))
                .map(directory::resolve)
                .filter(Files::exists)
                .forEach(file -> {
                    try {
                        Files.move(file, Path.of(file + ".old"), StandardCopyOption.REPLACE_EXISTING);
                    } catch (IOException e) {
                        throw new BenchException("cannot set the old report aside: " + e, e);
                    }
                });
    }
}
