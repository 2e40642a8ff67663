package io.stele.storage.file;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The system call that tells which pages are cached. systemd's {@code @system-service} does not have it. */
public final class Mincore {
    private static final boolean IS_ALLOWED = SystemCallFilter.allows(Trial.class);

    private Mincore() {}

    /** Under a filter, the first use of this class takes as long as the start of a JVM. */
    public static boolean isAllowed() {
        return IS_ALLOWED;
    }

    /** Where the call is forbidden, all pages count as cached, so their reader waits for the disk itself. */
    public static boolean isCached(MappedByteBuffer pages) {
        return !IS_ALLOWED || pages.isLoaded();
    }

    /** For the child process of {@link SystemCallFilter}. */
    static final class Trial {
        private Trial() {}

        public static void main(String[] args) throws IOException {
            try (FileChannel file = FileChannel.open(Path.of(System.getProperty("java.home"), "lib", "modules"))) {
                file.map(FileChannel.MapMode.READ_ONLY, 0, 1).isLoaded();
            }
        }
    }
}
