package io.stele.storage.page;

import io.stele.storage.page.ScanWalk.Position;

/**
 * Probes ahead of a scan that reads the trees of a {@link ReadView} in order, with their values.
 *
 * <p>The scan waits only for its next step. After a miss, the entries beyond that step are read ahead in windows: the
 * next window is requested when the scan enters the newest one, so the disk works while the scan does. A window that
 * was cached already ends the read-ahead.
 */
final class ScanProbe {
    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    /** Bounds the time of a probe over short entries. */
    private static final int WINDOW_ENTRIES = 8192;

    private final PageCachePolicy cache;
    private final CacheProbe probe;
    private final ScanWalk step;
    private final ScanWalk window;
    private final Fetch stepFetch = new Fetch();
    private final Fetch windowFetch = new Fetch();

    /** The bounds of the newest window. */
    private Position windowStart = Position.FIRST;

    private Position windowEnd = Position.FIRST;
    private boolean readsAhead;

    ScanProbe(Pages pages, TreeRoot[] trees) {
        cache = pages.cache();
        probe = new CacheProbe(pages);
        step = new ScanWalk(pages, trees, probe);
        window = new ScanWalk(pages, trees, probe);
    }

    boolean isReady(int treeId, Cursor scan, int bytes, int entries) {
        Position at = new Position(treeId, scan);
        boolean isReady = probe.run(stepFetch, () -> step.walk(at, bytes, entries));
        readsAhead |= !isReady;
        if (readsAhead && !windowFetch.isWaiting() && !at.isBefore(windowStart)) {
            readAhead(at.isBefore(windowEnd) ? windowEnd : at);
        }
        return isReady;
    }

    /** A walk that ends at an uncached page is repeated once that page has been read. */
    private void readAhead(Position from) {
        boolean isRepeated = windowFetch.roundCount > 0;
        boolean isCached = probe.runAlways(windowFetch, () -> window.walk(from, WINDOW_BYTES, WINDOW_ENTRIES));
        if (!isCached) {
            cache.onMiss();
        }
        if (window.end() != null) {
            windowStart = from;
            windowEnd = window.end();
            windowFetch.roundCount = 0;
            readsAhead = !isCached || isRepeated;
        }
    }
}
