package io.stele.perf.report;

import io.stele.harness.Program;
import io.stele.perf.platform.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes the machine on which figures were measured. */
public final class Machine {
    private static final String UNKNOWN = "unknown";

    private Machine() {}

    /** The disk is that of the working directory, and the revision that of the checkout which runs this benchmark. */
    public static Map<String, String> describe() {
        Map<String, String> machine = new LinkedHashMap<>();
        machine.put("cpu", ProcFiles.describe("cpuinfo", "model name"));
        machine.put("cores", String.valueOf(Runtime.getRuntime().availableProcessors()));
        machine.put("memory", ProcFiles.describe("meminfo", "MemTotal"));
        machine.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        machine.put("arch", System.getProperty("os.arch"));
        machine.put("disk", disk());
        machine.put("jvm", System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"));
        machine.put("revision", revision());
        return machine;
    }

    private static String disk() {
        try {
            return Files.getFileStore(Path.of("").toAbsolutePath()).type();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private static String revision() {
        Program git = Program.of("git")
                .in(Path.of(System.getProperty("stele.home", "")).toAbsolutePath());
        try {
            String revision = git.output("rev-parse", "--short=12", "HEAD").strip();
            return git.output("status", "--porcelain", "--untracked-files=no").isBlank()
                    ? revision
                    : revision + " (modified)";
        } catch (IOException e) {
            return UNKNOWN; // no git, or no checkout
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return UNKNOWN;
        }
    }
}
