package io.stele.perf.process;

import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import io.stele.perf.platform.ProcFiles;
import io.stele.protocol.DirectoryTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One run of a Stele or etcd server in a child process. Its output is appended to a log file. */
public final class ServerProcess implements AutoCloseable {
    /** Both servers log this. */
    private static final String READY = "ready to serve client requests";

    private static final Pattern LISTENING = Pattern.compile("serving client requests on \\[https?://([^],]+)");
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final long READY_SECONDS_MAX = 600;
    private static final long EXIT_SECONDS_MAX = 60;
    private static final int TAIL_LINE_COUNT = 20;

    private final Path log;
    private final long startedNs = System.nanoTime();
    private final Process process;
    private final CompletableFuture<Long> readyNs = new CompletableFuture<>();
    private final Thread copier = new Thread(this::copyOutput, "server-log");
    private volatile String endpoint;

    /** Starts the server and does not wait for it. */
    public ServerProcess(Program program, List<String> arguments, Path log) throws IOException {
        this.log = log;
        process = program.builder(arguments).redirectErrorStream(true).start();
        copier.setDaemon(true);
        copier.start();
    }

    /** Starts the server and returns when it serves clients. */
    public static ServerProcess start(Program program, List<String> arguments, Path log)
            throws IOException, InterruptedException {
        ServerProcess server = new ServerProcess(program, arguments, log);
        try {
            server.awaitReadyNs();
            return server;
        } catch (InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void copyOutput() {
        ArrayDeque<String> tail = new ArrayDeque<>();
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
                Writer writer = Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                writer.write(line + "\n");
                writer.flush();
                if (!readyNs.isDone()) {
                    onStartUpLine(line, tail);
                }
            }
            readyNs.completeExceptionally(new IOException("it exited after:\n" + String.join("\n", tail)));
        } catch (IOException e) {
            if (!readyNs.completeExceptionally(e) && process.isAlive()) {
                throw new UncheckedIOException("cannot copy the server's output to " + log, e);
            }
        }
    }

    private void onStartUpLine(String line, ArrayDeque<String> tail) {
        Matcher listening = LISTENING.matcher(line);
        if (listening.find()) {
            endpoint = listening.group(1);
        }
        if (line.contains(READY)) {
            readyNs.complete(System.nanoTime());
        }
        tail.add(line);
        if (tail.size() > TAIL_LINE_COUNT) {
            tail.remove();
        }
    }

    /** Waits until the server logs that it is ready, and returns how long after its start that was. */
    public long awaitReadyNs() throws InterruptedException {
        try {
            return readyNs.get(READY_SECONDS_MAX, TimeUnit.SECONDS) - startedNs;
        } catch (ExecutionException e) {
            throw new BenchException(
                    "a server did not start; see " + log + ": " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new BenchException("a server was not ready within " + READY_SECONDS_MAX + " s; see " + log, e);
        }
    }

    /** The host and port that a ready Stele server has logged as its first client address. */
    public String endpoint() {
        return endpoint;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** User and system time of all threads. */
    public long cpuNs() {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new BenchException("a server has exited; see " + log))
                .toNanos();
    }

    public long readBytes() throws IOException {
        return ProcFiles.number(pid(), "io", "read_bytes:");
    }

    public long writtenBytes() throws IOException {
        return ProcFiles.number(pid(), "io", "write_bytes:") - ProcFiles.number(pid(), "io", "cancelled_write_bytes:");
    }

    public long anonymousBytes() throws IOException {
        return ProcFiles.number(pid(), "status", "RssAnon:") * 1024;
    }

    /** The memory that the kernel cannot reclaim: anonymous pages, and the process's files in /dev/shm. */
    public long heldBytes() throws IOException {
        return anonymousBytes() + ProcFiles.sharedBytes(pid());
    }

    /** Sends SIGSTOP or SIGCONT. */
    public void pause(boolean isPaused) throws IOException, InterruptedException {
        Program.pause(process, isPaused);
    }

    /** Sends SIGTERM. The output pipe stays open for the last log lines. */
    public void requestStop() {
        process.toHandle().destroy();
    }

    /** Sends SIGTERM and returns the exit code. */
    public int stop() throws InterruptedException {
        requestStop();
        return awaitExit();
    }

    /** Returns the exit code once the log is complete. Kills the server and throws if it runs for another minute. */
    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
            kill();
            throw new BenchException("a server did not exit within " + EXIT_SECONDS_MAX + " s; see " + log);
        }
        copier.join();
        return process.exitValue();
    }

    /** Sends SIGKILL and waits for the exit. Everything stays as a crash leaves it. */
    public void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    /** Kills the server, and deletes its peer buffers, which would stay in shared memory until a member starts. */
    @Override
    public void close() {
        kill();
        String suffix = "." + process.pid() + ".lock";
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(SHARED_MEMORY, "stele-*" + suffix)) {
            for (Path lock : locks) {
                String name = lock.getFileName().toString();
                Path buffers = lock.resolveSibling(name.substring(0, name.length() - suffix.length()));
                if (Files.exists(buffers)) {
                    DirectoryTree.delete(buffers);
                }
                Files.deleteIfExists(lock);
            }
        } catch (IOException | UncheckedIOException e) {
            // A missing file means that the host has no /dev/shm, or that a starting member is deleting them too.
            if (!(e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)) {
                throw new BenchException("cannot delete the peer buffers of process " + process.pid(), e);
            }
        }
    }
}
