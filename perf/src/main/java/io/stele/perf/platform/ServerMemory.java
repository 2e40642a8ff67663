package io.stele.perf.platform;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The memory of a local server process, from /proc; 0 if it is unknown. */
public final class ServerMemory implements AutoCloseable {
    private static final Path PROC = Path.of("/proc");
    private static final long INTERVAL_MS = 100;
    private static final int COLUMN_LOCAL = 1;
    private static final int COLUMN_STATE = 3;
    private static final int COLUMN_INODE = 9;
    private static final String LISTENS = "0A";

    private final int port;
    private long pid;
    private final Thread sampler = new Thread(this::sample, "server-memory");
    private volatile boolean isClosed;
    private volatile long residentMax;
    private volatile long anonymousMax;

    private ServerMemory(long pid, int port) {
        this.port = port;
        this.pid = pid;
        sampler.setDaemon(true);
        sampler.start();
    }

    /** Of the local process that listens on the endpoint's port. */
    public static ServerMemory at(String endpoint) {
        return new ServerMemory(0, Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
    }

    public static ServerMemory of(long pid) {
        return new ServerMemory(pid, 0);
    }

    /** The greatest resident memory since the last {@link #reset}, with the file pages that are mapped. */
    public long residentMax() {
        return residentMax;
    }

    /** What the kernel cannot reclaim: the peak of the anonymous pages, and the server's files in /dev/shm now. */
    public synchronized long heldMax() {
        try {
            return anonymousMax + ProcFiles.sharedBytes(pid);
        } catch (IOException e) {
            return anonymousMax; // it is unknown, has ended or belongs to another user
        }
    }

    public void reset() {
        residentMax = 0;
        anonymousMax = 0;
        look();
    }

    private void sample() {
        while (!isClosed) {
            look();
            try {
                Thread.sleep(INTERVAL_MS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private synchronized void look() {
        pid = pid == 0 ? pid(port) : pid;
        if (pid == 0) {
            return; // it may be starting
        }
        try {
            residentMax = Math.max(residentMax, 1024 * ProcFiles.number(pid, "status", "VmRSS:"));
            anonymousMax = Math.max(anonymousMax, 1024 * ProcFiles.number(pid, "status", "RssAnon:"));
        } catch (IOException e) {
            isClosed = true; // it has ended
        }
    }

    private static long pid(int port) {
        List<String> sockets = new ArrayList<>();
        String suffix = String.format(Locale.ROOT, ":%04X", port);
        for (String table : List.of("net/tcp", "net/tcp6")) {
            try {
                for (String line : Files.readAllLines(PROC.resolve(table))) {
                    String[] columns = line.strip().split("\\s+", -1);
                    if (columns[COLUMN_LOCAL].endsWith(suffix) && columns[COLUMN_STATE].equals(LISTENS)) {
                        sockets.add("socket:[" + columns[COLUMN_INODE] + "]");
                    }
                }
            } catch (IOException e) {
                // no such protocol here
            }
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (holds(process, sockets)) {
                    return Long.parseLong(process.getFileName().toString());
                }
            }
        } catch (IOException e) {
            return 0;
        }
        return 0;
    }

    private static boolean holds(Path process, List<String> sockets) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (Files.isSymbolicLink(file)
                        && sockets.contains(Files.readSymbolicLink(file).toString())) {
                    return true;
                }
            }
        } catch (IOException e) {
            return false; // the process belongs to another user, or has exited
        }
        return false;
    }

    @Override
    public void close() {
        isClosed = true;
        sampler.interrupt();
    }
}
