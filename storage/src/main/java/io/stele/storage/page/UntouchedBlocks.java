package io.stele.storage.page;

import java.util.BitSet;

/**
 * Blocks that were in the file when it was opened, and that nobody has written to since. A free one may lie where the
 * disk cannot be read any more, and even a store through the mapping would have to read it first: that would be the end
 * of the process, and of the next one.
 */
final class UntouchedBlocks {
    private final PageFile file;
    private final int blockBytes;
    private final BitSet blocks = new BitSet();

    UntouchedBlocks(PageFile file, int blockBytes, int blockCount) {
        this.file = file;
        this.blockBytes = blockBytes;
        blocks.set(0, blockCount);
    }

    /** Must precede the first store to blocks that were free. */
    void prepare(int block, int count) {
        int first = blocks.nextSetBit(block);
        boolean isUntouched = first >= 0 && first < block + count;
        // While the cache is cold any free block may have left it, and a store would wait for its old content.
        if (file.isCold() || (isUntouched && !file.isReadable(block, count * blockBytes))) {
            file.refill(block, count);
        }
        if (isUntouched) {
            blocks.clear(block, block + count);
        }
    }
}
