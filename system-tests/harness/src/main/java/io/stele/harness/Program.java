package io.stele.harness;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program to start as a child process. Every test starts its processes through this.
 *
 * @param command the beginning of its command line
 * @param environment additions to this process's environment
 * @param directory its working directory, or null for this process's
 */
public record Program(List<String> command, Map<String, String> environment, Path directory) {
    public static final String SERVER_MAIN = "io.stele.admin.cli.Main";
    public static final String CTL_MAIN = "io.stele.ctl.Cli";

    private static final long RUN_SECONDS_MAX = 300;

    /** Leak detection is off because a test JVM would pass on its own slow setting. */
    private static final List<String> SMALL_JVM = List.of(
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:MetaspaceSize=96m",
            "-ea:io.stele...",
            "-Dio.netty.leakDetection.level=disabled");

    /** The outcome of a program that ran to its end. The output includes standard error. */
    public record Result(int exitCode, String output) {}

    /** An executable, started as it is. */
    public static Program of(String executable) {
        return new Program(List.of(executable), Map.of(), null);
    }

    /** A tool of this JVM's JDK, such as {@code java} or {@code keytool}, without any flag. */
    public static Program jdk(String tool) {
        return of(Path.of(System.getProperty("java.home"), "bin", tool).toString());
    }

    /**
     * This build's server. A benchmark that was started from {@code bin/} measures what users run: {@code bin/stele},
     * with its JVM flags and its warm-up. A test gets the server on its own class path, in a small JVM.
     */
    public static Program stele() {
        String home = System.getProperty("stele.home");
        return home == null
                ? java(SERVER_MAIN)
                : of(Path.of(home, "bin", "stele").toString());
    }

    /**
     * A main class on this JVM's class path, in a small JVM with this one's module flags and properties.
     *
     * @param options for the JVM, which override the others
     */
    public static Program java(String mainClass, String... options) {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--add") || flag.startsWith("--enable") || flag.startsWith("-D"))
                .toList();
        return java(flags, System.getProperty("java.class.path"), mainClass, options);
    }

    /** A main class of the checkout at {@code home}, in a small JVM with that checkout's flags. */
    public static Program java(Path home, String classPath, String mainClass, String... options) {
        return java(List.of("@" + home.resolve("config/jvm.flags")), classPath, mainClass, options);
    }

    private static Program java(List<String> flags, String classPath, String mainClass, String... options) {
        List<String> command = new ArrayList<>(jdk("java").command);
        command.addAll(flags);
        command.addAll(SMALL_JVM);
        Stream.of(System.getenv().getOrDefault("STELE_JAVA_OPTS", "").split("\\s+", -1)) // as bin/stele does
                .filter(option -> !option.isEmpty())
                .forEach(command::add);
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", classPath, mainClass));
        // A variable, because releases would reject the flag.
        return new Program(List.copyOf(command), Map.of("STELE_WARM_UP_TIMEOUT", "0"), null);
    }

    public static boolean isOnPath(String executable) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, executable)));
    }

    /** Sends SIGSTOP or SIGCONT. */
    public static void pause(Process process, boolean isPaused) throws IOException, InterruptedException {
        of("kill").output(isPaused ? "-STOP" : "-CONT", Long.toString(process.pid()));
    }

    /** This program, started through a wrapper such as {@code ip netns exec}. */
    public Program behind(List<String> wrapper) {
        return new Program(Stream.concat(wrapper.stream(), command.stream()).toList(), environment, directory);
    }

    /** This program, with more variables in its environment. */
    public Program with(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        return new Program(command, Map.copyOf(all), directory);
    }

    public Program in(Path workingDirectory) {
        return new Program(command, environment, workingDirectory);
    }

    /** For a process that runs beside the caller, which has to end it. */
    public ProcessBuilder builder(List<String> arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(command.stream(), arguments.stream()).toList());
        builder.environment().putAll(environment);
        return builder.directory(directory == null ? null : directory.toFile());
    }

    /** Runs the program to its end and returns its output. Throws, with the output, unless the exit code is 0. */
    public String output(String... arguments) throws IOException, InterruptedException {
        Result result = run(arguments);
        if (result.exitCode() != 0) {
            throw new IOException(command.get(command.size() - 1) + " " + List.of(arguments) + " exited with code "
                    + result.exitCode() + ":\n" + result.output());
        }
        return result.output();
    }

    public Result run(String... arguments) throws IOException, InterruptedException {
        return run(List.of(arguments));
    }

    /** Runs the program to its end, or kills it and throws after five minutes. */
    public Result run(List<String> arguments) throws IOException, InterruptedException {
        Path file = Files.createTempFile("stele-output", ".log");
        try {
            Process process = builder(arguments)
                    .redirectErrorStream(true)
                    .redirectOutput(file.toFile())
                    .start();
            try {
                boolean hasEnded = process.waitFor(RUN_SECONDS_MAX, TimeUnit.SECONDS);
                String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
                if (!hasEnded) {
                    throw new IOException(arguments + " did not end within " + RUN_SECONDS_MAX + " s:\n" + output);
                }
                return new Result(process.exitValue(), output);
            } finally {
                process.destroyForcibly();
            }
        } finally {
            Files.delete(file);
        }
    }
}
