package io.stele.storage.page;

import io.stele.storage.page.layout.Slice;

/** What the removal of an entry would cost and gain; see {@link BTree#foundLeaf}. */
public final class FoundLeaf {
    final Slice firstKey = new Slice();
    final Slice lastKey = new Slice();
    boolean isWritable;
    int usedBytes;
    int entryBytes;
    int outsideBytes;

    /** Valid until the next mutation of the leaf's tree. */
    public Slice firstKey() {
        return firstKey;
    }

    public Slice lastKey() {
        return lastKey;
    }

    /**
     * Whether the leaf is of the current epoch, so that a change causes no further write to the disk. A closed leaf is
     * copied once, but its blocks are free at once.
     */
    public boolean isWritable() {
        return isWritable;
    }

    /** Bytes that the leaf's entries take in it. */
    public int usedBytes() {
        return usedBytes;
    }

    /** Bytes that the found entry takes in the leaf. */
    public int entryBytes() {
        return entryBytes;
    }

    /** Bytes of its value that lie outside the leaf. */
    public int outsideBytes() {
        return outsideBytes;
    }
}
