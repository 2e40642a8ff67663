package io.stele.storage.page.access;

import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageCachePolicy;
import io.stele.storage.page.io.PageFile;
import org.agrona.concurrent.UnsafeBuffer;

/** For one reader of {@link Pages}: whether blocks are in the page cache, and the requests for those that are not. */
public final class Residency {
    private final Pages pages;
    private final PageFile file;
    private final PageCachePolicy cache;

    /** Null except during a {@link DryRun}. */
    private Fetch fetch;

    Residency(Pages pages, PageFile file, PageCachePolicy cache) {
        this.pages = pages;
        this.file = file;
        this.cache = cache;
    }

    void begin(Fetch newFetch) {
        assert fetch == null : "dry runs do not nest";
        fetch = newFetch;
    }

    void end() {
        fetch = null;
    }

    public boolean isDryRun() {
        return fetch != null;
    }

    Fetch fetch() {
        return fetch;
    }

    /** Whether a whole page is cached; if not, requests it. Only the page knows its length, so that is a guess. */
    boolean fetchPage(int block, int treeId) {
        if (cache.wasCached(block)) {
            cache.onHit();
            return true;
        }
        int usual = pages.usualBlocks(block, treeId);
        int known = usual > 1 && !cache.reads().isRequested(block) && file.isCached(block, usual) ? usual : 1;
        if (known > 1) { // one system call for most pages
            cache.onHit();
        } else if (!isCached(block, 1)) {
            cache.reads().request(fetch, block, usual);
            return false;
        }
        int count = pages.pageBytes(block) / pages.blockBytes();
        boolean isCached = count <= known || fetchBlocks(block + known, count - known);
        if (isCached) {
            cache.onCached(block);
        }
        return isCached;
    }

    /** Whether the blocks, which lie in the file, are cached; if not, requests them. */
    boolean fetchBlocks(int block, int count) {
        boolean isCached = isCached(block, count);
        if (!isCached) {
            cache.reads().request(fetch, block, count);
        }
        return isCached;
    }

    /** Requests some children of a branch, which need not be verified. Outside a dry run nothing waits for them. */
    public void fetchChildren(UnsafeBuffer b, int p, int from, int count, int treeId) {
        for (int i = from, end = Math.min(from + count, Page.count(b, p)); i < end; i++) {
            int block = Page.child(b, p, i);
            int blockCount = pages.usualBlocks(block, treeId);
            if (blockCount > 0 && !file.isCached(block, 1)) {
                cache.reads().request(fetch, block, blockCount);
            }
        }
        if (fetch == null) {
            cache.reads().collect();
        }
    }

    /** A reader thread's failure may be transient, or may concern another block, so the node thread tries once more. */
    private boolean isCached(int block, int count) {
        if (cache.reads().isRequested(block)) {
            return false;
        }
        if (file.isCached(block, count)) {
            cache.onHit();
            return true;
        }
        if (!cache.reads().takeFailure(block, count)) {
            return false;
        }
        pages.checkReadable(block, count * pages.blockBytes());
        return true;
    }
}
