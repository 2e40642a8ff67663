package io.stele.storage.page.layout;

/** A tree's root page and counts, for the current state or as a frozen copy. */
public final class TreeRoot {
    public final int treeId;
    public int block;
    public int crc;
    public int height;
    public long entryCount;
    public long weight;
    /** The leaf that a verified descent found to be the last one; 0 again when the tree gains or loses a page. */
    public int lastLeaf;

    TreeRoot(int treeId) {
        this.treeId = treeId;
    }

    public TreeRoot copy() {
        TreeRoot copy = new TreeRoot(treeId);
        copy.block = block;
        copy.crc = crc;
        copy.height = height;
        copy.entryCount = entryCount;
        copy.weight = weight;
        return copy;
    }

    /** Points at a root page that is not sealed yet. */
    public void page(int newBlock) {
        block = newBlock;
        crc = 0;
    }
}
