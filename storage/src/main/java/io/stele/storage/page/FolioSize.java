package io.stele.storage.page;

/**
 * Chooses the size of the page cache's folios in new parts of the file, from what was allocated lately.
 *
 * <p>A store dirties a whole folio, so tree pages need folios of one block. Long values are written once and whole,
 * and larger folios save most of their system calls, page faults and write-back work.
 */
final class FolioSize {
    private static final int LARGE_BLOCKS = 16;

    /** Folios are large once blocks of long values outnumber the weighted other blocks by this many. */
    private static final int SURPLUS_MIN = 256;

    private int surplus;
    private volatile int blocks = 1;

    /** Node thread. A block of a short allocation counts as the large folio that it would dirty. */
    void onAllocated(int count) {
        int change = count >= LARGE_BLOCKS ? count : -count * LARGE_BLOCKS;
        surplus = Math.max(0, Math.min(2 * SURPLUS_MIN, surplus + change));
        int wanted = surplus >= SURPLUS_MIN ? LARGE_BLOCKS : 1;
        if (blocks != wanted) {
            blocks = wanted;
        }
    }

    /** Any thread. */
    int blocks() {
        return blocks;
    }
}
