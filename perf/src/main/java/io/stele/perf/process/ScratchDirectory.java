package io.stele.perf.process;

import io.stele.protocol.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory for the data and logs of a run's servers. It is kept after a failed run, and deleted after a
 * successful or interrupted (SIGINT, SIGTERM) one. An interrupt first kills the servers.
 */
public final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread interrupted = new Thread(this::abandon, "scratch-directory");
    private boolean isPassed;

    public ScratchDirectory(String name) throws IOException {
        path = Files.createTempDirectory(name);
        Runtime.getRuntime().addShutdownHook(interrupted);
    }

    public Path path() {
        return path;
    }

    /** Marks the run as successful, so that the directory is deleted. */
    public void onPassed() {
        isPassed = true;
    }

    private void abandon() {
        killServers();
        try {
            DirectoryTree.delete(path);
        } catch (IOException | UncheckedIOException e) {
            System.err.println("cannot delete " + path + ": " + e);
        }
    }

    private static void killServers() {
        ProcessHandle.current().descendants().forEach(process -> {
            process.destroyForcibly();
            process.onExit().join();
        });
    }

    /** Deletes the directory of a successful run, whose servers must have exited; otherwise prints its path. */
    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(interrupted);
            if (!isPassed) {
                // After a failed start, other servers may still be running.
                Runtime.getRuntime().addShutdownHook(new Thread(ScratchDirectory::killServers, "scratch-servers"));
            }
        } catch (IllegalStateException e) {
            return; // the run is being interrupted: the hook deletes it
        }
        if (isPassed) {
            DirectoryTree.delete(path);
        } else {
            System.err.println("data and logs are kept: " + path);
        }
    }
}
