package io.stele.node.platform;

import io.stele.storage.file.SystemCallFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps threads that compute for long from delaying requests on Linux, where Java's thread priorities have no effect.
 *
 * <p>Since Linux 6.12, a waking thread preempts one that has a longer time slice; older kernels ignore the slice. That
 * does not help a thread that never sleeps, such as the node's in an overload, so these threads also get a smaller
 * share of a saturated host. None of this needs privileges, and a refused change has no effect.
 */
public final class ThreadScheduling {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadScheduling.class);

    /** Above the kernel's default, which is at most 3 ms. */
    static final long LONG_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A tenth of a normal share. With less, a garbage collection could wait long for such a thread on a busy host. */
    private static final int LOW_PRIORITY_NICE = 10;

    /**
     * A third of the share of the member's other threads. An overload runs new code, and with a full share the JIT
     * compilers take nearly as much as the node thread. With a tenth, a new member stays slow under a constant load.
     */
    private static final int COMPILER_NICE_INCREMENT = 5;

    private static final int CALLING_THREAD = 0;
    private static final int SCHED_OTHER = 0;

    /** A thread with this policy does not preempt others when it wakes. */
    private static final int SCHED_BATCH = 3;

    private static final int FLAG_RESET_ON_FORK = 1;

    // The fields of struct sched_attr, as indexes into an int array. Both supported processors are little-endian.
    static final int POLICY = 1;
    static final int NICE = 4;
    static final int SLICE = 6;
    private static final int FLAGS = 2;
    private static final int ATTRIBUTE_INTS = 12;

    /** The C library has no wrappers for these calls before glibc 2.41. */
    private static final long SYS_SCHED_SETATTR = System.getProperty("os.arch").equals("aarch64") ? 274 : 314;

    private static final long SYS_SCHED_GETATTR = SYS_SCHED_SETATTR + 1;

    private static final int STATISTICS_LENGTH_MAX = 128;
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final Path OWN_THREAD = Path.of("/proc/thread-self");

    private static Boolean isBound;

    private ThreadScheduling() {}

    /**
     * Lets other threads preempt the JIT compilers and the calling thread, which starts the member, and lowers the
     * compilers' priority. Returns at once. For a process that runs nothing but the server.
     */
    public static void deferStartUpAndCompilers() {
        if (!Files.isSymbolicLink(OWN_THREAD)) {
            return;
        }
        try {
            int starter = idOf(Files.readSymbolicLink(OWN_THREAD));
            Thread thread = new Thread(() -> defer(starter), "stele-scheduling");
            thread.setDaemon(true);
            thread.start();
        } catch (IOException e) {
            LOG.debug("cannot find the ID of the main thread", e);
        }
    }

    private static void defer(int starter) {
        int[] attributes = read(starter);
        if (attributes == null) {
            return;
        }
        // The flag keeps the member's threads from inheriting the slice, but would also reset a raised priority.
        if (attributes[NICE] >= 0) {
            attributes[FLAGS] = FLAG_RESET_ON_FORK;
            writeWithLongSlice(starter, attributes);
        }
        try {
            compilerThreads().forEach(id -> deferCompiler(id, attributes[NICE])); // later ones inherit it from these
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("cannot list the compiler threads", e);
        }
    }

    /** The priority follows the member's own, which its service or its operator may have changed. */
    static void deferCompiler(int id, int memberNice) {
        makeBatch(id, memberNice + COMPILER_NICE_INCREMENT);
    }

    /** Lowers the priority of the calling thread permanently, and of the threads that it starts afterwards. */
    public static void lowerPriority() {
        makeBatch(CALLING_THREAD, LOW_PRIORITY_NICE);
    }

    /** How long the live threads of this process have waited for a CPU; 0 if the kernel does not tell. */
    static long runQueueNs() {
        long sumNs = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                String[] fields = readOnce(thread.resolve("schedstat")).split(" ", -1);
                sumNs += fields.length > 2 ? Long.parseLong(fields[1]) : 0;
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("cannot read the scheduler's statistics; a thread may have ended: {}", e.toString());
        }
        return sumNs;
    }

    /** {@code Files.readString} makes several more system calls for a file that reports no size. */
    private static String readOnce(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer bytes = ByteBuffer.allocate(STATISTICS_LENGTH_MAX);
            channel.read(bytes);
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
        }
    }

    static List<Integer> compilerThreads() throws IOException {
        List<Integer> ids = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).startsWith(" CompilerThre", "C1".length())) {
                        ids.add(idOf(thread));
                    }
                } catch (IOException e) {
                    LOG.debug("cannot read the name of thread {}, which may have ended", thread.getFileName(), e);
                }
            }
        }
        return ids;
    }

    private static int idOf(Path thread) {
        return Integer.parseInt(thread.getFileName().toString());
    }

    private static void makeBatch(int id, int niceMin) {
        int[] attributes = read(id);
        if (attributes != null) {
            attributes[POLICY] = SCHED_BATCH;
            attributes[NICE] = Math.max(attributes[NICE], niceMin);
            writeWithLongSlice(id, attributes);
        }
    }

    /** A thread's attributes; null if they cannot be read, or if the operator has chosen a real-time or idle policy. */
    static int[] read(int id) {
        int[] attributes = new int[ATTRIBUTE_INTS];
        boolean isRead = bind()
                && Libc.syscall(SYS_SCHED_GETATTR, id, attributes, (long) ATTRIBUTE_INTS * Integer.BYTES, 0) == 0;
        return isRead && (attributes[POLICY] == SCHED_OTHER || attributes[POLICY] == SCHED_BATCH) ? attributes : null;
    }

    private static void writeWithLongSlice(int id, int[] attributes) {
        attributes[SLICE] = (int) LONG_SLICE_NS;
        if (Libc.syscall(SYS_SCHED_SETATTR, id, attributes, 0, 0) != 0) {
            LOG.debug("the kernel refused to change the scheduling of thread {}", id);
        }
    }

    private static synchronized boolean bind() {
        if (isBound == null) {
            isBound = false;
            if (LinuxPageCache.INSTANCE.load(true)) { // it tells whether JNA works here
                try {
                    LinuxPageCache.bindToLibc(Libc.class);
                    isBound = SystemCallFilter.allows(Trial.class);
                    if (!isBound) {
                        LOG.info("the system call filter forbids sched_setattr, so compilers may delay requests");
                    }
                } catch (ReflectiveOperationException e) {
                    LOG.debug("cannot bind the calls that change a thread's scheduling", e);
                }
            }
        }
        return isBound;
    }

    /** For the child process of {@link SystemCallFilter}. It passes no attributes, so the calls change nothing. */
    static final class Trial {
        private Trial() {}

        public static void main(String[] args) throws ReflectiveOperationException {
            Class.forName("com.sun.jna.Native")
                    .getMethod("register", Class.class, String.class)
                    .invoke(null, Libc.class, "c");
            Libc.syscall(SYS_SCHED_GETATTR, CALLING_THREAD, null, 0, 0);
            Libc.syscall(SYS_SCHED_SETATTR, CALLING_THREAD, null, 0, 0);
        }
    }

    private static final class Libc {
        private Libc() {}

        static native long syscall(long number, long threadId, int[] attributes, long first, long second);
    }
}
