package io.stele.client;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;

/** One page of a range, in key order. All pages show the store at one revision. See {@link KvClient#page}. */
public final class Page {
    private final KvClient kv;
    private final GetOptions options;
    private final GetResult result;

    private Page(KvClient kv, GetOptions options, GetResult result) {
        this.kv = kv;
        this.options = options.revision() > 0
                ? options
                : options.withRevision(result.header().revision());
        this.result = result;
    }

    static CompletableFuture<Page> first(KvClient kv, Bytes key, GetOptions options) {
        if (options.limit() <= 0 || options.countOnly() || !options.isInKeyOrder()) {
            throw new IllegalArgumentException("pages need a limit and ascending key order, and cannot be count-only");
        }
        GetOptions range = options.range() == KeyRange.PREFIX ? options.withRange(options.end(key)) : options;
        return kv.get(key, options.withoutCount(), result -> new Page(kv, range.withoutCount(), result));
    }

    /** The pairs of this page only. All pages of a range show one revision. */
    public List<KeyValue> pairs() {
        return result.pairs();
    }

    /** The revision of all pages. To follow the range without a gap, watch from the next one. */
    public long revision() {
        return options.revision();
    }

    /** Whether the range has keys beyond this page. */
    public boolean hasNext() {
        return result.more();
    }

    /**
     * Reads the following page. Fails with {@code OUT_OF_RANGE} if the revision has been compacted meanwhile. Then
     * start again, or go on with {@link #nextAtLatestRevision}.
     */
    public CompletableFuture<Page> next() {
        return next(options);
    }

    /**
     * Reads the following page at the latest revision, which the pages after it keep. No key is repeated, and none that
     * has existed all the time is left out. The pages no longer show one moment.
     */
    public CompletableFuture<Page> nextAtLatestRevision() {
        return next(options.withRevision(0));
    }

    private CompletableFuture<Page> next(GetOptions wanted) {
        if (!hasNext()) {
            throw new NoSuchElementException("this is the last page");
        }
        Bytes after = pairs().get(pairs().size() - 1).key().plus(Bytes.ZERO);
        return kv.get(after, wanted, next -> new Page(kv, wanted, next));
    }
}
