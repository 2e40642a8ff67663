package io.stele.node.platform;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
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

    /** Reads the usage of the thread that calls it first. It keeps the files open, so each costs one system call. */
    public static final class Source implements Supplier<ThreadUsage>, AutoCloseable {
        private final Path thread;
        private final Map<String, FileChannel> files = new HashMap<>();
        private final ByteBuffer bytes = ByteBuffer.allocate(TEXT_LENGTH_MAX);

        public Source() {
            this(Path.of("/proc/thread-self"));
        }

        Source(Path thread) {
            this.thread = thread;
        }

        @Override
        public ThreadUsage get() {
            String scheduler = text("schedstat");
            return new ThreadUsage(
                    field(scheduler, 0, 0),
                    field(scheduler, 0, 1),
                    fieldAfter(text("stat"), ")", MAJOR_FAULTS_FIELD),
                    fieldAfter(text("io"), "read_bytes:", 1));
        }

        /** Call it once that thread has ended. */
        @Override
        public void close() {
            CloseHelper.closeAll(files.values());
        }

        private String text(String name) {
            try {
                if (!files.containsKey(name)) {
                    files.put(name, FileChannel.open(thread.resolve(name)));
                }
                files.get(name).read(bytes.clear(), 0);
                return new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                LOG.trace("cannot read {} in {}", name, thread, e);
                return "";
            }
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
