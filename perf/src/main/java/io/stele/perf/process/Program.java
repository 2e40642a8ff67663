package io.stele.perf.process;

import io.stele.perf.load.BenchException;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program to start as a child process: the beginning of its command line, and additions to its environment. */
public record Program(List<String> command, Map<String, String> environment) {
    public static final String SERVER_MAIN = "io.stele.server.cli.Main";
    public static final String CTL_MAIN = "io.stele.ctl.Cli";

    private static final long RUN_SECONDS_MAX = 120;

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
        return new Program(List.of(executable), Map.of());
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

    /** A main class on this JVM's class path, in a small JVM with this one's module flags and properties. */
    public static Program java(String mainClass) {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--add") || flag.startsWith("--enable") || flag.startsWith("-D"))
                .toList();
        return java(flags, System.getProperty("java.class.path"), mainClass);
    }

    /** A main class of the checkout at {@code home}, in a small JVM with that checkout's flags. */
    public static Program java(Path home, String classPath, String mainClass) {
        return java(List.of("@" + home.resolve("config/jvm.flags")), classPath, mainClass);
    }

    private static Program java(List<String> flags, String classPath, String mainClass) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(SMALL_JVM);
        Stream.of(System.getenv().getOrDefault("STELE_JAVA_OPTS", "").split("\\s+", -1)) // as bin/stele does
                .filter(option -> !option.isEmpty())
                .forEach(command::add);
        command.addAll(List.of("-cp", classPath, mainClass));
        // A variable, because releases would reject the flag.
        return new Program(List.copyOf(command), Map.of("STELE_WARM_UP_TIMEOUT", "0"));
    }

    public static boolean isOnPath(String executable) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, executable)));
    }

    /** Sends SIGSTOP or SIGCONT. */
    public static void pause(Process process, boolean isPaused) throws IOException, InterruptedException {
        Result result = of("kill").run(isPaused ? "-STOP" : "-CONT", Long.toString(process.pid()));
        if (result.exitCode() != 0) {
            throw new BenchException("cannot signal process " + process.pid() + ": " + result.output());
        }
    }

    /** This program, started through a wrapper such as {@code ip netns exec}. */
    Program behind(List<String> wrapper) {
        return new Program(Stream.concat(wrapper.stream(), command.stream()).toList(), environment);
    }

    public ProcessBuilder builder(List<String> arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(command.stream(), arguments.stream()).toList());
        builder.environment().putAll(environment);
        return builder;
    }

    public Result run(String... arguments) throws IOException, InterruptedException {
        return run(List.of(arguments));
    }

    /** Runs the program to its end, or kills it and throws after two minutes. */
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
                    throw new BenchException(arguments + " did not end within " + RUN_SECONDS_MAX + " s:\n" + output);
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
