package io.stele.server.platform;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What Linux has counted for one thread since it started. A figure that the system does not provide is 0.
 *
 * @param runQueueNs time in which the thread was runnable but had no CPU
 * @param majorFaults page faults that waited for a disk
 * @param diskReadBytes bytes that the thread had read from a disk, by page faults or system calls
 */
public record ThreadUsage(long cpuNs, long runQueueNs, long majorFaults, long diskReadBytes) {
    public static final ThreadUsage UNKNOWN = new ThreadUsage(0, 0, 0, 0);

    private static final Logger LOG = LoggerFactory.getLogger(ThreadUsage.class);

    /** Among the fields of {@code stat} after the thread's name, which may hold spaces. */
    private static final int MAJOR_FAULTS_FIELD = 10;

    /** The fields that are used lie within this length, which the kernel returns in one read. */
    private static final int TEXT_LENGTH_MAX = 512;

    private static final int DIGITS_MAX = 18;

    public static ThreadUsage ofCallingThread() {
        return read(Path.of("/proc/thread-self"));
    }

    static ThreadUsage read(Path thread) {
        String scheduler = text(thread.resolve("schedstat"));
        return new ThreadUsage(
                field(scheduler, 0, 0),
                field(scheduler, 0, 1),
                fieldAfter(text(thread.resolve("stat")), ")", MAJOR_FAULTS_FIELD),
                fieldAfter(text(thread.resolve("io")), "read_bytes:", 1));
    }

    private static String text(Path file) {
        try (InputStream in = new FileInputStream(file.toString())) { // a channel takes twice the system calls
            byte[] bytes = new byte[TEXT_LENGTH_MAX];
            return new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            LOG.trace("cannot read {}", file, e);
            return "";
        }
    }

    private static long fieldAfter(String text, String mark, int index) {
        int at = text.lastIndexOf(mark);
        return at < 0 ? 0 : field(text, at, index);
    }

    private static long field(String text, int from, int index) {
        int start = from;
        for (int i = 0; i < index; i++) {
            start = text.indexOf(' ', start) + 1;
            if (start == 0) {
                return 0;
            }
        }
        int end = start;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        return end == start || end - start > DIGITS_MAX ? 0 : Long.parseLong(text, start, end, 10);
    }
}
