package io.stele.machine.range;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.record.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * Remembers the key counts of recent paged lists. Every page of a list reports how many keys remain at the list's
 * revision, which takes a scan of all of them once many writes have followed. With the count of another page, only the
 * keys between that page's end and this one's start need to be read: few, unless pages went to other members.
 */
public final class PageCounts {
    private static final int LISTS_MAX = 128;

    /** Bounds the time of one count, which is not done in slices: three of Kubernetes' longest pages. */
    static final int GAP_ROWS_MAX = 32 * 1024;

    private final KeySpace space;
    private final RowCursor cursor;
    private final List<Page> pages = new ArrayList<>();
    private final ExpandableArrayBuffer gapKeys = new ExpandableArrayBuffer();
    private final KeyRange gap = new KeyRange();
    private int nextReplaced;
    private long stepCount;

    /** The rest of a list, after the last page that this member has served. */
    private static final class Page {
        final ExpandableArrayBuffer keys = new ExpandableArrayBuffer();
        final KeyRange range = new KeyRange();
        long revision;
        long count;
    }

    public PageCounts(KeySpace space) {
        this.space = space;
        cursor = new RowCursor(space);
    }

    /** The rows that all counts have read. */
    long stepCount() {
        return stepCount;
    }

    /** {@code count}: the keys of the range from {@code from} on. */
    void remember(KeyRange range, byte[] from, long revision, long count) {
        Page page = find(range, revision);
        if (page == null && pages.size() < LISTS_MAX) {
            page = new Page();
            pages.add(page);
        } else if (page == null) {
            page = pages.get(nextReplaced);
            nextReplaced = (nextReplaced + 1) % LISTS_MAX;
        }
        page.keys.putBytes(0, from);
        page.keys.putBytes(from.length, range.buffer(), range.endOffset(), range.endLength());
        page.range.wrap(page.keys, 0, from.length, from.length, range.endLength());
        page.revision = revision;
        page.count = count;
    }

    /** The keys that a range, which is not empty, had at a revision; -1 if that takes reading more rows. */
    long count(KeyRange range, long revision, int rowsMax) {
        Page page = find(range, revision);
        if (page == null) {
            return -1;
        }
        KeyRange known = page.range;
        int order = Bytes.compare(
                range.buffer(), range.keyOffset(), range.keyLength(), known.buffer(), 0, known.keyLength());
        if (order == 0) {
            return page.count;
        }
        long between = countBetween(order > 0 ? known : range, order > 0 ? range : known, revision, rowsMax);
        return between < 0 ? -1 : page.count - Integer.signum(order) * between;
    }

    private long countBetween(KeyRange first, KeyRange second, long revision, int rowsMax) {
        gapKeys.putBytes(0, first.buffer(), first.keyOffset(), first.keyLength());
        gapKeys.putBytes(first.keyLength(), second.buffer(), second.keyOffset(), second.keyLength());
        gap.wrap(gapKeys, 0, first.keyLength(), first.keyLength(), second.keyLength());
        if (space.count(gap) > rowsMax) {
            return -1;
        }
        cursor.open(gap, revision);
        long count = 0;
        for (int steps = 0; steps <= rowsMax; steps += 1 + cursor.skippedCount()) {
            int result = cursor.next(rowsMax - steps, true);
            stepCount += 1 + cursor.skippedCount();
            if (result != RowCursor.ROW) {
                return result == RowCursor.END ? count : -1;
            }
            count++;
        }
        return -1;
    }

    private Page find(KeyRange range, long revision) {
        for (int i = 0; i < pages.size(); i++) {
            Page page = pages.get(i);
            if (page.revision == revision
                    && Bytes.equal(
                            page.keys,
                            page.range.endOffset(),
                            page.range.endLength(),
                            range.buffer(),
                            range.endOffset(),
                            range.endLength())) {
                return page;
            }
        }
        return null;
    }
}
