package io.stele.machine.history;

import io.stele.machine.kv.ChangeListener;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads past changes from any revision that is not compacted. Keeps no position: each call seeks. */
public final class HistoryReader {
    private final KeySpace space;
    private final Cursor cursor;
    private final RevisionView change = new RevisionView();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    private long foundMain;

    public HistoryReader(KeySpace space) {
        this.space = space;
        cursor = space.revisions.cursor();
    }

    /** The first revision from this one on that changed a key; the next revision if there is none. */
    public long firstFrom(long main) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, 0);
        boolean found = cursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
        return found
                ? RevisionDescriptor.main(cursor.key().buffer(), cursor.key().offset())
                : space.revision() + 1;
    }

    /**
     * Reports changes from {@code (main, sub)} on, until the listener returns false or {@code changesMax} is reached.
     * Revision {@code main} must have a change and must not be compacted.
     */
    public void read(long main, int sub, int changesMax, ChangeListener listener) {
        if (main < space.historyBegin()) {
            throw new IllegalArgumentException("revision " + main + " is compacted");
        }
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        boolean on = cursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
        long expected = main;
        int told = 0;
        while (on) {
            Slice key = cursor.key();
            long changeMain = RevisionDescriptor.main(key.buffer(), key.offset());
            if (changeMain > expected) {
                if (told == 0 || changeMain > expected + 1) {
                    throw new IllegalStateException("history continues at " + changeMain + " after " + expected);
                }
                listener.onRevision(expected);
                expected = changeMain;
            }
            if (told == changesMax) {
                return;
            }
            int changeSub = RevisionDescriptor.sub(key.buffer(), key.offset());
            Slice value = cursor.value();
            change.slice.wrap(value.buffer(), value.offset(), value.length());
            if (!listener.onChange(changeMain, changeSub, change.wrap())) {
                return;
            }
            told++;
            on = cursor.next();
        }
        listener.onRevision(expected);
    }

    /**
     * Whether {@link #read} can report this many changes or bytes without waiting for the disk. If not, ask again when
     * {@code fetch} has ended.
     */
    public boolean fetch(long main, int sub, int changesMax, int bytesMax, Fetch fetch) {
        Prefetcher prefetcher = space.prefetcher;
        return prefetcher.run(fetch, () -> {
            RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
            boolean on = cursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
            long bytes = 0;
            for (int count = 0;
                    on && count < prefetcher.lead(changesMax) && bytes <= prefetcher.lead(bytesMax);
                    count++) {
                bytes += cursor.fetchValue();
                on = cursor.next();
            }
        });
    }

    /** Likewise for the versions that {@code lookups} passes to {@link #fetchVersion}. */
    public boolean fetch(Fetch fetch, Runnable lookups) {
        return space.prefetcher.run(fetch, lookups);
    }

    /** In a dry run: a version, which need not exist any more. */
    public void fetchVersion(long main, int sub) {
        if (!space.prefetcher.isExhausted()) {
            space.prefetcher.dryRun.attempt(() -> space.prefetcher.version(main, sub));
        }
    }

    /** Reads one version, or a tombstone, that must still exist. */
    public RevisionView version(long main, int sub, RevisionView into) {
        return space.content(main, sub, into);
    }

    /** The mod revision of the version that {@link #before} found. */
    public long foundMain() {
        return foundMain;
    }

    /**
     * From a version of a key, goes back to the one before {@code revision}: false if the key did not exist then, or if
     * that is compacted. {@code (main, sub)} is the version before a change, 0 if there is none.
     */
    public boolean before(long revision, long main, int sub, RevisionView into) {
        if (revision <= space.compactRevision()) {
            return false;
        }
        long atMain = main;
        int atSub = sub;
        while (atMain >= revision) { // a revision may change a key more than once
            space.content(atMain, atSub, into);
            if (into.isPreviousTombstone() && into.previousMain() < revision) {
                return false; // that tombstone may be gone
            }
            atMain = into.previousMain();
            atSub = into.previousSub();
        }
        foundMain = atMain;
        if (atMain > 0) {
            space.content(atMain, atSub, into);
        }
        return atMain > 0;
    }
}
