package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One run of a Stele or etcd member, and what Linux has counted for it. */
final class MemberProcess {
    /** Both servers log this. */
    private static final String READY = "ready to serve client requests";

    private static final long READY_SECONDS_MAX = 600;
    private static final long STOP_SECONDS_MAX = 60;

    private final Path log;
    private final long startedNs = System.nanoTime();
    private final Process process;
    private final CompletableFuture<Long> readyNs = new CompletableFuture<>();

    MemberProcess(List<String> command, Path log) throws IOException {
        this.log = log;
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread copier = new Thread(this::copyOutput, "member-log");
        copier.setDaemon(true);
        copier.start();
    }

    private void copyOutput() {
        try (var reader = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
                Writer writer = Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (line.contains(READY)) {
                    readyNs.complete(System.nanoTime());
                }
                writer.write(line + "\n");
                writer.flush();
            }
            readyNs.completeExceptionally(new IOException("the process ended"));
        } catch (IOException e) {
            readyNs.completeExceptionally(e);
        }
    }

    /** Waits until the member logs that it is ready, and returns how long after its start that was. */
    long awaitReadyNs() throws InterruptedException {
        try {
            return readyNs.get(READY_SECONDS_MAX, TimeUnit.SECONDS) - startedNs;
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("a member did not become ready; see " + log, e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** User and system time of all threads. */
    long cpuNs() {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new BenchException("a member has ended; see " + log))
                .toNanos();
    }

    long readBytes() throws IOException {
        return procField("io", "read_bytes:");
    }

    long writtenBytes() throws IOException {
        return procField("io", "write_bytes:") - procField("io", "cancelled_write_bytes:");
    }

    long anonymousBytes() throws IOException {
        return procField("status", "RssAnon:") * 1024;
    }

    private long procField(String file, String name) throws IOException {
        Path path = Path.of("/proc", Long.toString(process.pid()), file);
        for (String line : Files.readAllLines(path)) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        throw new BenchException(path + " has no field " + name);
    }

    /** Sends SIGTERM. The output pipe stays open for the last log lines. */
    void requestStop() {
        process.toHandle().destroy();
    }

    /** Waits for the end that {@link #requestStop} asked for; returns false if the process had to be killed. */
    boolean awaitStop() {
        boolean hasStopped = !process.onExit()
                .completeOnTimeout(process, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                .join()
                .isAlive();
        kill();
        return hasStopped;
    }

    void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
