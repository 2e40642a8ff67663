package io.stele.storage.page.io;

/** The leaves of a frozen state that were still in the {@link LeafBuffers} when it was frozen. Any one thread. */
public final class UnwrittenLeaves {
    private final WriteQueue queue;
    private final int[] blocks;
    private final long writeCount;

    UnwrittenLeaves(WriteQueue queue, int[] blocks) {
        this.queue = queue;
        this.blocks = blocks;
        writeCount = queue.addedCount();
    }

    /** Returns once the page is in the file. It usually is by the time that it is read. */
    public void await(int block) {
        for (int i = 0; i < blocks.length && queue.writtenCount() < writeCount; i++) {
            if (blocks[i] == block) {
                awaitAll();
            }
        }
    }

    public void awaitAll() {
        queue.writeUpTo(writeCount);
    }
}
