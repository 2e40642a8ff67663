package io.stele.machine.history;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.io.Fetch;
import java.util.ArrayDeque;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the oldest history in bytes, so that the leader can choose a revision to compact at. It adds up the lengths
 * of the versions from the compact revision on, a slice at a time, and reads no value from an extent. It needs no
 * record of the past, so it works alike after a restart and on data of any release. It changes no replicated state.
 */
public final class HistoryScan {
    private static final int SLICE_VERSIONS = 2048;

    /** {@code bytes}: the running total after all versions of the revision. */
    private record Mark(long revision, long bytes) {}

    private final KeySpace space;
    private final Cursor cursor;
    private final Fetch fetch = new Fetch();
    private final UnsafeBuffer key = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    /** With {@link #nextSub}, the first version that has not been counted. */
    private long nextMain;

    private int nextSub;
    private long totalBytes;
    private long markedBytes;
    private long compactedBytes;

    public HistoryScan(KeySpace space) {
        this.space = space;
        cursor = space.revisions.cursor();
    }

    /** Whether all history has been measured, or {@code bytes} after the first revision that could be chosen. */
    public boolean covers(long bytes) {
        dropCompacted();
        return nextMain > space.revision() || (!marks.isEmpty() && totalBytes - marks.getFirst().bytes >= bytes);
    }

    /**
     * Measures one more slice. Returns false if it waits for the disk.
     *
     * @param grainBytes the least distance between the revisions that {@link #revisionAfter} can return
     */
    public boolean advance(long grainBytes) {
        dropCompacted();
        DryRun dryRun = space.prefetcher.dryRun;
        if (dryRun.isCold()) {
            fetch.roundCount = 0; // the dry run is the work itself, and every round makes progress
            dryRun.run(fetch, () -> walk(grainBytes));
        } else if (!fetch.isWaiting()) {
            walk(grainBytes);
        }
        return !fetch.isWaiting();
    }

    /**
     * The first revision with {@code discardedBytes} of history up to it. It is an earlier one if fewer than {@code
     * keptBytes} are known to follow it, and 0 if there is none.
     */
    public long revisionAfter(long discardedBytes, long keptBytes) {
        dropCompacted();
        long revision = 0;
        for (Mark mark : marks) {
            if (totalBytes - mark.bytes < keptBytes) {
                break;
            }
            revision = mark.revision;
            if (mark.bytes - compactedBytes >= discardedBytes) {
                break;
            }
        }
        return revision;
    }

    private void dropCompacted() {
        long compactRevision = space.compactRevision();
        while (!marks.isEmpty() && marks.getFirst().revision <= compactRevision) {
            compactedBytes = marks.removeFirst().bytes;
        }
        if (nextMain <= compactRevision) {
            nextMain = compactRevision + 1;
            nextSub = 0;
            compactedBytes = totalBytes;
            markedBytes = totalBytes;
        }
    }

    /** May end at any read of a page, so each version is read before anything is changed. */
    private void walk(long grainBytes) {
        RevisionDescriptor.encodeKey(key, 0, nextMain, nextSub);
        boolean isOnVersion = cursor.seek(key, 0, RevisionDescriptor.KEY_LENGTH);
        for (int i = 0; isOnVersion && i < SLICE_VERSIONS; i++) {
            int length = RevisionDescriptor.KEY_LENGTH + cursor.valueLength();
            var found = cursor.key();
            long main = RevisionDescriptor.main(found.buffer(), found.offset());
            int sub = RevisionDescriptor.sub(found.buffer(), found.offset());
            if (sub == 0 && totalBytes - markedBytes > grainBytes) {
                marks.add(new Mark(main - 1, totalBytes));
                markedBytes = totalBytes;
            }
            totalBytes += length;
            nextMain = main;
            nextSub = sub + 1;
            isOnVersion = cursor.next();
        }
        if (!isOnVersion) {
            nextMain = space.revision() + 1;
            nextSub = 0;
        }
    }
}
