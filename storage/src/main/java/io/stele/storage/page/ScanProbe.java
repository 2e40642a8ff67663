package io.stele.storage.page;

/** Probes ahead of a scan that reads the trees of a {@link ReadView} in order, with their values. */
final class ScanProbe {
    /** How far a probe looks once it has missed, so that the disk gets many reads at a time. */
    private static final int LEAD_BYTES = 4 * 1024 * 1024;
    /** Bounds the time of a probe over short entries. */
    private static final int LEAD_ENTRIES = 8192;

    /** Adjacent extents are probed with one system call, up to about this length. */
    private static final int JOINED_BYTES_MAX = 128 * 1024;

    private final Pages pages;
    private final TreeRoot[] trees;
    private final Cursor[] cursors;
    private final CacheProbe probe;
    private final Fetch fetch = new Fetch();

    /** The adjacent extents that have been seen and not yet probed. */
    private long joinedStart;

    private long joinedEnd;

    ScanProbe(Pages pages, TreeRoot[] trees) {
        this.pages = pages;
        this.trees = trees;
        cursors = new Cursor[trees.length];
        probe = new CacheProbe(pages);
    }

    boolean isReady(int treeId, Cursor scan, int bytes, int entries) {
        return probe.run(fetch, () -> {
            probe.attempt(() -> walk(treeId, scan, bytes, entries));
            fetchJoined();
        });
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
                boolean isNeeded = seenBytes < bytes && seenCount < entries;
                if (!isNeeded && !probe.hasMissed()) {
                    fetchJoined();
                }
                boolean goesOn = probe.hasMissed()
                        ? seenBytes < LEAD_BYTES && seenCount < LEAD_ENTRIES && !probe.isFull()
                        : isNeeded;
                if (!goesOn) {
                    return;
                }
                seenBytes += ahead.key().length() + (ahead.isExtent() ? join(ahead) : ahead.fetchValue());
                seenCount++;
            }
        }
    }

    /** Returns the extent's length. */
    private int join(Cursor extent) {
        int length = extent.valueLength();
        long position = extent.extentPosition();
        long gap = position - joinedEnd;
        if (joinedEnd == 0 || gap < 0 || gap >= pages.blockBytes() || position - joinedStart >= JOINED_BYTES_MAX) {
            fetchJoined();
            joinedStart = position;
        }
        joinedEnd = position + length;
        return length;
    }

    private void fetchJoined() {
        int length = (int) (joinedEnd - joinedStart);
        long start = joinedStart;
        joinedStart = 0;
        joinedEnd = 0;
        pages.fetchValue(start, length, false);
    }
}
