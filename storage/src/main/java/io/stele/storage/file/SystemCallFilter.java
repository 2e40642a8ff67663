package io.stele.storage.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a seccomp filter forbids an optional system call. The filter may kill the caller, and Linux does
 * not show its rules. So a child process, which inherits the filter, makes the call first.
 */
public final class SystemCallFilter {
    /** Old filters kill only the calling thread, so that the child never ends. */
    private static final long TIMEOUT_SECONDS = 20;

    private SystemCallFilter() {}

    /** {@code trial} has a {@code main} method that makes the call, and throws if it fails. Any doubt is a no. */
    public static boolean allows(Class<?> trial) {
        return !mayExist() || succeeds(trial);
    }

    private static boolean mayExist() {
        try {
            return System.getProperty("os.name").equals("Linux")
                    && Files.readAllLines(Path.of("/proc/self/status"), ISO_8859_1).stream()
                            .anyMatch(line -> line.matches("Seccomp:\\s*[1-9]"));
        } catch (IOException e) {
            return true; // a hardened service may have no /proc
        }
    }

    static boolean succeeds(Class<?> trial) {
        ProcessBuilder child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-Xmx32m",
                        "-cp",
                        System.getProperty("java.class.path"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("jna."))
                .forEach(name -> child.command().add("-D" + name + "=" + System.getProperty(name)));
        child.command().add(trial.getName());
        child.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        try {
            Process process = child.start();
            process.onExit()
                    .completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            boolean hasSucceeded = !process.isAlive() && process.exitValue() == 0;
            process.destroyForcibly();
            return hasSucceeded;
        } catch (IOException e) {
            return false; // the caller reports that it does without the call
        }
    }
}
