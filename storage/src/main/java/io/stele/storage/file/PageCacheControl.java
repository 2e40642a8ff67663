package io.stele.storage.file;

import java.nio.channels.FileChannel;

/**
 * The system calls that steer the kernel's page cache, which Java does not offer. All are hints: they change what is
 * read from the disk and when, never what a read returns. Any thread may call them. The defaults do nothing.
 */
public interface PageCacheControl {
    PageCacheControl NONE = new PageCacheControl() {};

    /** Gets ready, which is slow the first time, and returns whether the hints have an effect now. */
    default boolean load(boolean mayWait) {
        return false;
    }

    /** Reads through this channel bring in only what they ask for. */
    default void disableReadAhead(FileChannel channel) {}

    /** Faults in this mapping bring in only their own page. */
    default void disableReadAhead(long address, int length) {}

    /** Starts reading a range without waiting for it. */
    default void prefetch(FileChannel channel, long position, int length) {}

    /** Whether this process has lately had to read from a disk. */
    default boolean isCold() {
        return false;
    }
}
