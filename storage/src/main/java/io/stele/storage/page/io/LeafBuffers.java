package io.stele.storage.page.io;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the newest leaves of a tree that is appended to. The <em>open</em> leaf is filled here, and written to the file
 * with one call once it is closed. Stores through the mapping would cost a page fault for each of its blocks, and the
 * checkpoint would have to write-protect each block again. Node thread.
 *
 * <p>The buffers are used in turn. The node reads a closed leaf from its buffer until that is needed again, or a
 * checkpoint has ended. With a writer thread, the node writes only if no buffer is free; it can avoid that with
 * {@link #hasRoom}. Without one, it writes each leaf at once.
 */
public final class LeafBuffers {
    /** Neither a buffer nor a block. */
    public static final int NONE = -1;

    /** A power of two. */
    private static final int COUNT = 32;

    /** The writer thread is woken for this many leaves. */
    private static final int WAKE_COUNT = COUNT / 4;

    private static final int FILTER_BITS = 10;

    private final WriteQueue queue;
    private final int blockBytes;
    private final int[] blocks = new int[COUNT];

    /** By buffer: it is free once the queue has performed this many writes. */
    private final long[] writeCounts = new long[COUNT];

    /** By a block's hash: how many of the leaves have it. Every page access asks, and nearly all end here. */
    private final byte[] filter = new byte[1 << FILTER_BITS];

    private int leafBytes;
    private UnsafeBuffer bytes;
    private int newest = COUNT - 1;
    private int openBlock = NONE;

    /** Null without a writer thread. */
    private Runnable wakeWriter;

    public LeafBuffers(PageFile file) {
        queue = new WriteQueue(file);
        blockBytes = file.meta().blockBytes;
        Arrays.fill(blocks, NONE);
    }

    public WriteQueue queue() {
        return queue;
    }

    public void useWriterThread(Runnable wake) {
        wakeWriter = wake;
    }

    /** Whether {@link #open} would need no system call, or fail. */
    public boolean hasRoom() {
        return queue.writtenCount() >= writeCounts[next()] || queue.hasFailed();
    }

    /** Gives a new leaf a buffer, whose content is undefined. All leaves have the same length. */
    public void open(int block, int length) {
        assert openBlock == NONE : "leaf " + openBlock + " is still open";
        if (bytes == null) {
            ByteBuffer allocated = BufferUtil.allocateDirectAligned(COUNT * length, BitUtil.CACHE_LINE_LENGTH);
            queue.ring(allocated);
            bytes = new UnsafeBuffer(allocated);
            leafBytes = length;
        }
        assert length == leafBytes : "a leaf of " + length + " bytes among those of " + leafBytes;
        queue.writeUpTo(writeCounts[next()]);
        newest = next();
        vacate(newest);
        blocks[newest] = block;
        filter[hash(block)]++;
        openBlock = block;
    }

    /** The first block of the open leaf, or {@link #NONE}. */
    public int openBlock() {
        return openBlock;
    }

    /** Queues the open leaf, which must not change any more. */
    public void close() {
        queue.add((long) openBlock * blockBytes, offset(newest), leafBytes);
        writeCounts[newest] = queue.addedCount();
        openBlock = NONE;
        writeIfAtLeast(WAKE_COUNT);
    }

    /** Has the closed leaves written now, however few they are. Call it before a state is frozen. */
    public void flush() {
        queue.throwIfFailed();
        writeIfAtLeast(1);
    }

    private void writeIfAtLeast(int count) {
        if (wakeWriter == null) {
            queue.writeUpTo(queue.addedCount());
        } else if (queue.addedCount() - queue.writtenCount() >= count) {
            wakeWriter.run();
        }
    }

    /** The buffer of the leaf that begins with this block, or {@link #NONE}. */
    public int find(int block) {
        return filter[hash(block)] == 0 ? NONE : search(block);
    }

    private int search(int block) {
        for (int age = 0; age < COUNT; age++) {
            int buffer = (newest - age) & (COUNT - 1);
            if (blocks[buffer] == block) {
                return block == NONE ? NONE : buffer;
            }
        }
        return NONE;
    }

    /** The memory of all buffers. */
    public UnsafeBuffer bytes() {
        return bytes;
    }

    public int offset(int buffer) {
        return buffer * leafBytes;
    }

    /** No state needs these blocks any more. A late write of a leaf among them would overwrite their next use. */
    public void discard(int first, int count) {
        for (int block = first; block < first + count; block++) {
            int buffer = find(block);
            if (buffer != NONE) {
                queue.cancel((long) block * blockBytes, leafBytes);
                vacate(buffer);
                openBlock = block == openBlock ? NONE : openBlock;
            }
        }
    }

    /** From now on the leaves that are in the file are read there, so that damage to them is found. */
    public void forgetWritten() {
        for (int buffer = 0; buffer < COUNT; buffer++) {
            if (blocks[buffer] != openBlock && queue.writtenCount() >= writeCounts[buffer]) {
                vacate(buffer);
            }
        }
    }

    /** The closed leaves that are not in the file yet, for a reader of the state that is being frozen. */
    public UnwrittenLeaves unwritten() {
        int[] queued = new int[COUNT];
        int count = 0;
        for (int buffer = 0; buffer < COUNT; buffer++) {
            if (blocks[buffer] != NONE && queue.writtenCount() < writeCounts[buffer]) {
                queued[count++] = blocks[buffer];
            }
        }
        return new UnwrittenLeaves(queue, Arrays.copyOf(queued, count));
    }

    private void vacate(int buffer) {
        if (blocks[buffer] != NONE) {
            filter[hash(blocks[buffer])]--;
            blocks[buffer] = NONE;
        }
    }

    private int next() {
        return (newest + 1) & (COUNT - 1);
    }

    private static int hash(int block) {
        return (block * 0x9E37_79B9) >>> (Integer.SIZE - FILTER_BITS);
    }
}
