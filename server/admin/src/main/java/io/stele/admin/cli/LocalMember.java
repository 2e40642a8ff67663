package io.stele.admin.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A server as a child process, with this JVM's flags and class path; its output is forwarded line by line. */
final class LocalMember {
    private static final Pattern TIMESTAMP =
            Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT(\\d\\d:\\d\\d:\\d\\d)\\S*Z +(INFO +)?");
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private final String name;
    private final Process process;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> silent = new CompletableFuture<>();

    LocalMember(String name, List<String> flags, Consumer<String> log) {
        this.name = name;
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> !argument.startsWith("-agentlib") && !argument.startsWith("-javaagent"))
                .toList();
        // Every user can read a process's arguments, and an option may hold a password.
        boolean hidesOptions = Files.isDirectory(DESCRIPTORS);
        command.addAll(hidesOptions ? List.of("@" + DESCRIPTORS.resolve("0")) : options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(flags);
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (OutputStream input = process.getOutputStream()) {
                if (hidesOptions) {
                    input.write(optionFile(options).getBytes(Charset.forName(System.getProperty("sun.jnu.encoding"))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread reader = new Thread(() -> read(log), "log-" + name);
        reader.setDaemon(true);
        reader.start();
    }

    /** In the syntax of the {@code java} command's argument files. */
    static String optionFile(List<String> options) {
        return options.stream()
                .map(option -> option.replaceAll("[\\\\\"]", "\\\\$0")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r"))
                .map(option -> '"' + option + "\"\n")
                .collect(Collectors.joining());
    }

    private void read(Consumer<String> log) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.accept(name + " | " + TIMESTAMP.matcher(line).replaceFirst("$1 "));
                if (line.contains(Main.READY)) {
                    ready.complete(true);
                }
            }
        } catch (IOException e) {
            log.accept(name + " | cannot read the log of this member: " + e.getMessage());
        } finally {
            ready.complete(false);
            silent.complete(null);
        }
    }

    String name() {
        return name;
    }

    /** Waits until the member serves; false if it exited instead. */
    boolean awaitReady() {
        return ready.join();
    }

    /** Sends SIGTERM. */
    void stop() {
        process.toHandle().destroy(); // Process.destroy() would close the pipe and lose the last log lines
    }

    /** Waits for the process to exit, killing it after the timeout; returns the exit code. */
    int awaitEnd(long timeoutMs) throws InterruptedException {
        if (!process.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) {
            process.destroyForcibly().waitFor();
        }
        silent.join();
        return process.exitValue();
    }
}
