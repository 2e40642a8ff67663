package io.stele.testkit.process;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that outlives the test JVM to stop the members and delete their directory. It reads their process IDs from
 * its standard input, which ends when the cluster is closed or the test JVM dies. It must stay a single class file.
 */
final class Janitor {
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private Janitor() {}

    public static void main(String[] args) throws IOException {
        List<ProcessHandle> members = new CopyOnWriteArrayList<>(); // a handle never matches a reused process ID
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(members, new File(args[0]))));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            ProcessHandle.of(Long.parseLong(line)).ifPresent(members::add);
        }
    }

    /** In a shutdown hook, because Ctrl-C signals this process too. A graceful stop frees the shared memory. */
    private static void cleanUp(List<ProcessHandle> members, File directory) {
        members.forEach(ProcessHandle::destroy);
        awaitExit(members);
        members.forEach(ProcessHandle::destroyForcibly);
        awaitExit(members);
        delete(directory);
    }

    private static void awaitExit(List<ProcessHandle> members) {
        long deadlineNs = System.nanoTime() + WAIT_NS;
        while (members.stream().anyMatch(Janitor::isRunning) && deadlineNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** An orphan that has ended stays alive until it is reaped, which a container's first process may never do. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    static void delete(File file) {
        File[] children = file.listFiles();
        if (children != null) {
            for (File child : children) {
                delete(child);
            }
        }
        file.delete(); // the test JVM, if it lives, reports what remains
    }
}
