package io.stele.storage.page.space;

/**
 * Places single-block pages under heavy random writes: each epoch allocates after the previous one.
 *
 * <p>With the lowest free block, the new epoch's pages would lie in the ranges that the running checkpoint is about to
 * sync. They would reach the disk then, and again when their own checkpoint has filled in their checksums.
 *
 * <p>The lowest free block is still used under light load, on a tight disk, and when the file should shrink.
 */
public final class LeafRotation {
    /** The load is heavy if at least this many single-block pages were allocated between two checkpoints. */
    public static final int HEAVY_COUNT = 4096;

    /** With fewer groups of 64 free blocks, a page must not split a run that an operation has reserved. */
    private static final int FREE_WORDS_MIN = 32;

    private final BlockMap map;
    private int count;
    private int next;

    /** Rotation stays below this block, so that it never extends the used part of the file. 0 turns it off. */
    private int end;

    public LeafRotation(BlockMap map) {
        this.map = map;
    }

    /** A checkpoint begins. */
    public void onBegin() {
        int usedEnd = map.usedEnd();
        boolean isSparse = map.usedCount() < usedEnd - usedEnd / 4;
        end = count >= HEAVY_COUNT && !isSparse ? usedEnd : 0;
        count = 0;
    }

    /** Allocates one block, like {@link BlockMap#allocate}. */
    public int allocate() {
        count++;
        int block = next < end && map.freeWordCount() >= FREE_WORDS_MIN ? map.nextFree(next) : end;
        if (block < Math.min(end, map.capacity())) {
            map.claim(block, 1);
        } else {
            block = map.allocate(1);
        }
        next = block + 1;
        return block;
    }
}
