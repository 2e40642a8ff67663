package io.stele.node.platform;

import io.stele.transport.platform.SparseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the memory of this process and returns unused memory to Linux, through the C library. Where JNA does not
 * work, the memory stays with the process.
 */
public final class LinuxMemory implements SparseFiles {
    public static final LinuxMemory INSTANCE = new LinuxMemory();

    private static final Logger LOG = LoggerFactory.getLogger(LinuxMemory.class);
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String ANONYMOUS = "RssAnon:";

    private static final int READ_WRITE_CLOSE_ON_EXEC = 0x80002;
    private static final int KEEP_SIZE = 1;
    private static final int PUNCH_HOLE = 2;

    private final Binding files = new Binding(Libc.class);

    /** A binding of its own, because musl lacks the function. */
    private final Binding allocator = new Binding(Glibc.class);

    private LinuxMemory() {}

    @Override
    public OpenFile open(Path file) {
        int descriptor = files.isBound() ? Libc.open(file.toString(), READ_WRITE_CLOSE_ON_EXEC) : -1;
        return descriptor < 0 ? null : new Descriptor(file, descriptor);
    }

    /** The resident memory that no file backs, in bytes; 0 if the system does not tell. */
    public long anonymousBytes() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .filter(line -> line.startsWith(ANONYMOUS))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                    .sum();
        } catch (IOException e) {
            LOG.debug("cannot read {}: {}", STATUS, e.toString());
            return 0;
        }
    }

    /** Returns the pages that the C library's allocator holds for reuse. */
    public void trim() {
        if (LinuxPageCache.INSTANCE.load(true) && allocator.isBound()) {
            Glibc.malloc_trim(0);
        }
    }

    private record Descriptor(Path file, int number) implements OpenFile {
        @Override
        public void allocate(long position, long length) {
            fallocate(KEEP_SIZE, position, length);
        }

        @Override
        public void discard(long position, long length) {
            fallocate(KEEP_SIZE | PUNCH_HOLE, position, length);
        }

        private void fallocate(int mode, long position, long length) {
            if (Libc.fallocate(number, mode, position, length) != 0) {
                LOG.debug("the kernel refused to allocate or free pages of {}", file);
            }
        }

        @Override
        public void close() {
            Libc.close(number);
        }
    }

    private static final class Binding {
        private final Class<?> functions;
        private Boolean isBound;

        Binding(Class<?> functions) {
            this.functions = functions;
        }

        /** False while JNA is still loading. */
        synchronized boolean isBound() {
            if (isBound == null && LinuxPageCache.INSTANCE.load(false)) {
                isBound = false;
                try {
                    LinuxPageCache.bindToLibc(functions);
                    isBound = true;
                } catch (ReflectiveOperationException e) {
                    LOG.debug("cannot bind the calls that return memory to the system", e);
                }
            }
            return isBound != null && isBound;
        }
    }

    private static final class Libc {
        private Libc() {}

        static native int open(String path, int flags);

        static native int fallocate(int descriptor, int mode, long position, long length);

        static native int close(int descriptor);
    }

    private static final class Glibc {
        private Glibc() {}

        static native int malloc_trim(long padding);
    }
}
