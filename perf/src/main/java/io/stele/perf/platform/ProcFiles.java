package io.stele.perf.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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

    private static String field(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name)) {
                return line.substring(line.indexOf(':') + 1).strip();
            }
        }
        throw new IOException(file + " has no field " + name);
    }
}
