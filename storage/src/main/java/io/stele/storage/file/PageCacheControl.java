package io.stele.storage.file;

import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * The system calls for large files that Java does not offer. They change what goes to and from the disk and when, never
 * what a read returns. Any thread may call them. The defaults do nothing.
 */
public interface PageCacheControl {
    PageCacheControl NONE = new PageCacheControl() {};

    /** Loads the system calls, which is slow the first time. Returns whether the hints now have an effect. */
    default boolean load(boolean mayWait) {
        return false;
    }

    /** Disables read-ahead for this channel. */
    default void disableReadAhead(FileChannel channel) {}

    /** Faults in this mapping bring in only their own page. */
    default void disableReadAhead(long address, int length) {}

    /** Starts reading a range without waiting for it. */
    default void prefetch(FileChannel channel, long position, int length) {}

    /** Starts writing a range back without waiting for it. Must leave any earlier error for the next fsync. */
    default void startWriteBack(FileChannel channel, long position, int length) throws IOException {}

    /** Drops the clean pages of a mapped range from the page cache. */
    default void evict(FileChannel channel, long position, long address, int length) {}

    /** Opens the channel's file for reads that bypass the page cache. Returns the same channel if it cannot. */
    default FileChannel openDirect(FileChannel channel) {
        return channel;
    }

    /** Allocates disk space without writing it, extending the file. False if that failed, for any reason. */
    default boolean allocate(FileChannel channel, long position, long length) {
        return false;
    }

    /** The calling thread's major faults plus the blocks that it has read from disks. */
    default long blockingReads() {
        return 0;
    }
}
