package io.stele.storage.page;

/** Probes ahead of a scan that reads the trees of a {@link ReadView} in order, with their values. */
final class ScanProbe {
    /** How far a probe looks once it has missed, so that the disk gets many reads at a time. */
    private static final int LEAD_BYTES = 4 * 1024 * 1024;
    /** Bounds the time of a probe over short entries. */
    private static final int LEAD_ENTRIES = 8192;

    private final Pages pages;
    private final TreeRoot[] trees;
    private final Cursor[] cursors;
    private final CacheProbe probe;
    private final Fetch fetch = new Fetch();

    ScanProbe(Pages pages, TreeRoot[] trees) {
        this.pages = pages;
        this.trees = trees;
        cursors = new Cursor[trees.length];
        probe = new CacheProbe(pages);
    }

    boolean isReady(int treeId, Cursor scan, int bytes, int entries) {
        return probe.run(fetch, () -> walk(treeId, scan, bytes, entries));
    }

    private void walk(int firstTreeId, Cursor scan, int bytes, int entries) {
        long seenBytes = 0;
        int seenCount = 0;
        for (int treeId = firstTreeId; treeId < trees.length; treeId++) {
            if (cursors[treeId] == null) {
                cursors[treeId] = new Cursor(pages, trees[treeId], null);
            }
            Cursor ahead = cursors[treeId];
            Slice key = treeId == firstTreeId && scan != null ? scan.key() : null;
            boolean on = key == null ? ahead.first() : ahead.seek(key.buffer(), key.offset(), key.length());
            for (; on; on = ahead.next()) {
                boolean goesOn = probe.hasMissed()
                        ? seenBytes < LEAD_BYTES && seenCount < LEAD_ENTRIES && !probe.isFull()
                        : seenBytes < bytes && seenCount < entries;
                if (!goesOn) {
                    return;
                }
                seenBytes += ahead.key().length() + ahead.fetchValue();
                seenCount++;
            }
        }
    }
}
