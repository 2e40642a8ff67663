package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Set-up that the page store's tests share. */
final class Stores {
    private Stores() {}

    /** A context in which all trees have pages of the same length. */
    static PageStoreContext context(int blockBytes, int regionBytes, int pageBytes) {
        PageStoreContext context = new PageStoreContext().blockBytes(blockBytes).regionBytes(regionBytes);
        for (int tree = 0; tree < PageStoreContext.TREE_COUNT; tree++) {
            context.pageBytes(tree, pageBytes);
        }
        return context;
    }

    /** Like an idle node: reclaims and checkpoints until there is no work left. */
    static void settle(PageStore store) {
        for (int round = 0; round < 30; round++) {
            for (int steps = 0; store.reclaim(64) > 0; steps++) {
                assertTrue(steps < 10_000, "reclaim does not end");
            }
            if (!store.checkpointWanted()) {
                return;
            }
            store.checkpoint();
        }
        throw new AssertionError("reclaim and checkpoints never finish");
    }
}
