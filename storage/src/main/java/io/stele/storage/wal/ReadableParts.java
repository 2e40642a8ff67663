package io.stele.storage.wal;

import io.stele.storage.file.StoredFile;
import java.util.BitSet;

/**
 * Tracks which parts of a segment the disk can read. An unreadable part counts as damaged and must not be accessed
 * through the mapping. Each part is test-read once, on first use.
 */
final class ReadableParts {
    /** The unit of a test read. */
    private static final int PART_LENGTH = 64 * 1024;

    /** The kernel's smallest read. One unreadable page leaves the rest of its part usable. */
    private static final int PAGE_LENGTH = 4 * 1024;

    private final StoredFile file;
    private final int length;
    private final BitSet testedParts = new BitSet();
    private final BitSet lostPages = new BitSet();

    ReadableParts(StoredFile file, int length) {
        this.file = file;
        this.length = length;
    }

    boolean contains(int offset, int count) {
        int end = offset + count;
        for (int part = offset / PART_LENGTH; part * PART_LENGTH < end; part++) {
            if (!testedParts.get(part)) {
                ask(part);
            }
        }
        int lost = lostPages.nextSetBit(offset / PAGE_LENGTH);
        return lost < 0 || lost * PAGE_LENGTH >= end;
    }

    /** Records that the segment was rewritten from this offset on, which makes its pages readable. */
    void restored(int offset) {
        int first = offset / PAGE_LENGTH;
        lostPages.clear(first, Math.max(first, lostPages.length()));
    }

    private void ask(int part) {
        int from = part * PART_LENGTH;
        int to = Math.min(from + PART_LENGTH, length);
        if (!file.isReadable(from, to - from)) {
            for (int at = from; at < to; at += PAGE_LENGTH) {
                lostPages.set(at / PAGE_LENGTH, !file.isReadable(at, Math.min(PAGE_LENGTH, to - at)));
            }
        }
        testedParts.set(part);
    }
}
