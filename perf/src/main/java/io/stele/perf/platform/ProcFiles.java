package io.stele.perf.platform;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the files of Linux's /proc that have one "name: value" on each line. */
public final class ProcFiles {
    private static final String UNKNOWN = "unknown";

    private ProcFiles() {}

    /** A fact of the machine, such as "model name" in "cpuinfo"; "unknown" where there is no such file or field. */
    public static String describe(String file, String name) {
        try {
            return field(Path.of("/proc", file), name);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** A number of a process, without its unit. Throws if the process has ended or the host has no /proc. */
    public static long number(long pid, String file, String name) throws IOException {
        return Long.parseLong(
                field(Path.of("/proc", Long.toString(pid), file), name).replaceAll("[^0-9]", ""));
    }

    /**
     * The allocated bytes of the files in /dev/shm that a process has mapped. RssShmem would miss the pages that it
     * has not touched, and count a file twice that it has mapped twice.
     */
    public static long sharedBytes(long pid) throws IOException {
        List<String> files = Files.readAllLines(Path.of("/proc/" + pid + "/maps"), ISO_8859_1).stream()
                .filter(line -> line.contains(" /dev/shm/"))
                .map(line -> "/proc/" + pid + "/root" + line.substring(line.indexOf('/')))
                .distinct()
                .toList();
        if (files.isEmpty()) {
            return 0;
        }
        // Java cannot read a file's blocks. du complains of a file that has been deleted since, and goes on.
        Process du = new ProcessBuilder(
                        Stream.concat(Stream.of("du", "-k"), files.stream()).toList())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader lines = du.inputReader(ISO_8859_1)) {
            return lines.lines()
                    .mapToLong(line -> 1024 * Long.parseLong(line.split("\\s", 2)[0]))
                    .sum();
        }
    }

    private static String field(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name)) {
                return line.substring(line.indexOf(':') + 1).strip();
            }
        }
        throw new IOException(file + " has no field " + name);
    }
}
