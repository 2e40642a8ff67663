package io.stele.perf.report;

import io.stele.perf.platform.ProcFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Describes the machine on which figures were measured. */
public final class Machine {
    private static final String UNKNOWN = "unknown";

    private Machine() {}

    /**
     * Describes this machine.
     *
     * @param diskDirectory where the data is, or any directory on the same disk.
     * @param home          the project's directory, whose git revision is named.
     */
    public static Map<String, String> describe(Path diskDirectory, Path home) {
        Map<String, String> machine = new LinkedHashMap<>();
        machine.put("cpu", ProcFiles.describe("cpuinfo", "model name"));
        machine.put("cores", String.valueOf(Runtime.getRuntime().availableProcessors()));
        machine.put("memory", ProcFiles.describe("meminfo", "MemTotal"));
        machine.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        machine.put("arch", System.getProperty("os.arch"));
        machine.put("disk", disk(diskDirectory));
        machine.put("jvm", System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"));
        machine.put("revision", revision(home));
        return machine;
    }

    /** The same, with the revision of the checkout that runs this benchmark. */
    public static Map<String, String> describe(Path diskDirectory) {
        return describe(
                diskDirectory.toAbsolutePath(),
                Path.of(System.getProperty("stele.home", "")).toAbsolutePath());
    }

    private static String disk(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private static String revision(Path home) {
        String revision = git(home, "rev-parse", "--short=12", "HEAD");
        if (revision.isEmpty()) {
            return UNKNOWN;
        }
        return git(home, "status", "--porcelain", "--untracked-files=no").isEmpty()
                ? revision
                : revision + " (modified)";
    }

    private static String git(Path home, String... arguments) {
        String[] command = new String[arguments.length + 3];
        command[0] = "git";
        command[1] = "-C";
        command[2] = home.toString();
        System.arraycopy(arguments, 0, command, 3, arguments.length);
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return process.waitFor(5, TimeUnit.SECONDS) && process.exitValue() == 0 ? output : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
