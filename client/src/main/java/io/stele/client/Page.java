package io.stele.client;

import io.stele.client.internal.value.KeyRange;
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
        this.options = options.fields.revision > 0
                ? options
                : options.withRevision(result.header().revision());
        this.result = result;
    }

    static CompletableFuture<Page> first(KvClient kv, Bytes key, GetOptions options) {
        if (options.fields.limit <= 0 || options.fields.countOnly || !options.fields.isInKeyOrder()) {
            throw new IllegalArgumentException("pages need a limit and ascending key order, and cannot be count-only");
        }
        GetOptions range =
                options.fields.range == KeyRange.PREFIX ? options.withRange(options.fields.end(key)) : options;
        return kv.calls.get(key, options.withoutCount(), result -> new Page(kv, range.withoutCount(), result));
    }

    /** The pairs of this page only. All pages of a range show one revision. */
    public List<KeyValue> pairs() {
        return result.pairs();
    }

    /** The revision of all pages. To follow the range without a gap, watch from the next one. */
    public long revision() {
        return options.fields.revision;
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
        return kv.calls.get(after, wanted, next -> new Page(kv, wanted, next));
    }
}
