package io.stele.storage.page;

/** A tree's root page and counts, for the current state or as a frozen copy. */
final class TreeRoot {
    final int treeId;
    int block;
    int crc;
    int height;
    long entryCount;
    long weight;
    /** The leaf that a verified descent found to be the last one; 0 again when the tree gains or loses a page. */
    int lastLeaf;

    TreeRoot(int treeId) {
        this.treeId = treeId;
    }

    TreeRoot copy() {
        TreeRoot copy = new TreeRoot(treeId);
        copy.block = block;
        copy.crc = crc;
        copy.height = height;
        copy.entryCount = entryCount;
        copy.weight = weight;
        return copy;
    }

    /** Points at a root page that is not sealed yet. */
    void page(int newBlock) {
        block = newBlock;
        crc = 0;
    }
}
