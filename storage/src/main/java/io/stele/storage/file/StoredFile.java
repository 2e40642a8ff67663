package io.stele.storage.file;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One file of a {@link FileStore}.
 *
 * <p>A byte range may only be mapped after {@link FileStore#create}, {@link #extend} or {@link #reserve} has allocated
 * it: a mapping never covers a hole, so a full disk is an error of these calls and never a lost store (a fault on a
 * hole is reported late and imprecisely by the JVM).
 */
public interface StoredFile extends AutoCloseable {

    /** See {@link #loadDirect}. */
    int DIRECT_ALIGNMENT = 4096;

    String name();

    /** Length in bytes. */
    long length();

    /** Grows the file with written zeros, synced before this returns. Slow: off the hot path. */
    void extend(long newLength);

    /**
     * Like {@link #extend}, but only reserves the space where the file system can do that. The new range reads as zeros
     * and is durable once it has been synced. Returns the bytes of zeros that had to be written.
     */
    default long reserve(long newLength) {
        long added = newLength - length();
        extend(newLength);
        return added;
    }

    /** From now on reads and new mappings should bring in only what they touch; see {@link #prefetch}. */
    default void expectRandomReads() {}

    /** The file will soon be long, so {@link #expectRandomReads} and {@link #reserve} already treat it as such. */
    default void expectGrowth() {}

    /** A count that changes whenever the calling thread has waited for a disk read; constant where that is unknown. */
    default long blockingReads() {
        return 0;
    }

    /**
     * Fills the buffer from its position to its limit, and leaves that range in the page cache. Any thread. False if
     * the disk cannot read it, or the file was closed or truncated.
     */
    default boolean load(long position, ByteBuffer target) {
        return readFully(position, target);
    }

    /**
     * Like {@link #load}, but bypasses the page cache where the system can. The position, the length and the target's
     * address must be multiples of {@link #DIRECT_ALIGNMENT}.
     */
    default boolean loadDirect(long position, ByteBuffer target) {
        return load(position, target);
    }

    /** A hint that this range will be read soon. Does not wait, and may do nothing. */
    default void prefetch(long position, int length) {}

    /**
     * Starts to send a range to the disk, and does not wait for the end. It makes nothing durable, and may do nothing.
     * An exception is as final as that of a {@link #sync}, and the next sync reports a failure that comes later.
     */
    default void startWriteBack(long position, int length) {}

    /** A hint that the content of this mapping is no longer needed in memory. */
    default void evict(MappedRegion region) {}

    /**
     * Truncates the file. The truncated part of a mapping must not be accessed until the file is extended again; it
     * then reads as zeros. Does not sync, since that would flush the whole file, so a crash may undo the truncation.
     */
    void truncate(long newLength);

    /** Maps a range for reading and writing; at most 1 GiB. */
    MappedRegion map(long position, int length);

    /**
     * Maps a range that the file may not fill yet, because its disk is full. The part beyond the end of the file must
     * not be accessed until the file is extended, as after {@link #truncate}.
     */
    MappedRegion mapAhead(long position, int length);

    /** Makes every store made so far through any mapping of this file, and every write, durable. */
    void sync();

    /** Reads by position, without a mapping. Returns the bytes read; fewer only at the end of the file. */
    int read(long position, MutableDirectBuffer buffer, int offset, int length);

    /**
     * Whether the disk can read this range. Call it before accessing mapped bytes that may not be cached: a fault on an
     * unreadable sector kills the process, or is reported late and elsewhere.
     */
    boolean isReadable(long position, int length);

    /** Like {@link #read}, but returns 0 if the range is unreadable. For data that has redundant copies. */
    default int readIfReadable(long position, MutableDirectBuffer buffer, int offset, int length) {
        return isReadable(position, length) ? read(position, buffer, offset, length) : 0;
    }

    /** Fills the buffer from its position to its limit; false if the disk cannot read that range, or the file ends. */
    default boolean readFully(long position, ByteBuffer target) {
        int length = target.remaining();
        return readIfReadable(position, new UnsafeBuffer(target), target.position(), length) == length;
    }

    /**
     * Writes by position, without a mapping; durable after the next {@link #sync()}. Mappings show it at once. May grow
     * the file.
     */
    void write(long position, DirectBuffer buffer, int offset, int length);

    /** Writes the remaining bytes of {@code source} by position, without a copy if it is a direct buffer. */
    void write(long position, ByteBuffer source);

    @Override
    void close();
}
