package io.stele.storage.page.io;

import java.util.BitSet;

/**
 * Brings the space that the file has gained for pages into the page cache, a little ahead of their allocation. Reserved
 * space is not read from the disk, so this only spares the node thread the allocation of memory.
 *
 * <p>That allocation can take milliseconds for each megabyte, as in a virtual machine that has returned its free memory
 * to the host. Done for a whole region at once, it would hold up the queued writes, and take a core from the node.
 * All members grow at the same log index, so that would delay every put in flight.
 */
public final class NewSpace {
    /** Steps of the file and groups of free blocks are multiples of this. */
    private static final int PIECE_BLOCKS = Long.SIZE;

    private static final int LEAD_STEPS = 4;

    private final PageFile file;
    private final int leadBlocks;

    /** The pieces that have not been prepared. */
    private final BitSet pieces = new BitSet();

    /** The end of the highest allocation. Written by the node thread. */
    private volatile int allocatedEnd;

    /** The first block of the next piece to prepare. */
    private volatile int next = Integer.MAX_VALUE;

    public NewSpace(PageFile file) {
        this.file = file;
        leadBlocks = LEAD_STEPS * file.stepBlocks();
    }

    /** Node thread: a page ends before this block. */
    public void onAllocated(int end) {
        if (end > allocatedEnd) {
            allocatedEnd = end;
        }
    }

    /** Node thread: the file may be cut at this block. */
    public void onFileEndsAt(int end) {
        if (end < allocatedEnd) {
            allocatedEnd = end;
        }
    }

    /** Any thread: whether a step or more waits for {@link #prepareNext}. */
    public boolean isBehind() {
        return next - allocatedEnd <= leadBlocks - file.stepBlocks();
    }

    /** Writer thread: the file has gained the blocks {@code [from, to)}. */
    public void onAdded(int from, int to) {
        if (from < to) {
            pieces.set(from / PIECE_BLOCKS, to / PIECE_BLOCKS);
            findNext();
        }
    }

    /** Writer thread: prepares one piece; false if none is due. */
    public boolean prepareNext() {
        findNext();
        if (next - allocatedEnd >= leadBlocks) {
            return false;
        }
        file.prefetch(next, PIECE_BLOCKS * file.meta().blockBytes);
        pieces.clear(next / PIECE_BLOCKS);
        return true;
    }

    /** Skips the pieces that allocation has passed: they are in use, perhaps for values. */
    private void findNext() {
        int piece = pieces.nextSetBit(allocatedEnd / PIECE_BLOCKS);
        boolean exists = piece >= 0 && piece * PIECE_BLOCKS < file.stepCount() * file.stepBlocks();
        next = exists ? piece * PIECE_BLOCKS : Integer.MAX_VALUE;
    }
}
