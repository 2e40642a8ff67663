package io.stele.machine.kv;

import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.protocol.ApiError;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compacts history. {@link #compact} takes effect for readers at once; a background sweep removes the versions.
 *
 * <p>The sweep walks the revisions from the previous target to the new one. For each version, it removes the preceding
 * version of the same key, which was superseded at or before the target. It also removes tombstones before the target.
 * Everything exactly at the target stays, even if superseded within that revision, because a watch may start there; the
 * next sweep therefore starts there again. The sweep's position is saved in the metadata, so it resumes after a
 * restart; repeating a part is harmless.
 *
 * <p>From feature level 3 on, a compacted version may stay among the {@link CompactedVersions} for a while. A purge
 * removes all of those after the sweep, in order, so that each leaf is copied once.
 */
public final class Compactor {
    private static final int BATCH_MAX = 128;

    /** A sweep verifies and hashes the values that have no summary, and ends early after this many bytes of them. */
    private static final long SWEEP_BYTES_MAX = 4 * 1024 * 1024;

    private final KeySpace space;
    private final MachineMetadata metadata;
    private final Cursor revisionCursor;
    private final RevisionView content = new RevisionView();
    private final RecentCompactions recent = new RecentCompactions();
    private final KeyBatch batch = new KeyBatch();
    private final long[] batchMain = new long[BATCH_MAX];
    private final int[] batchSub = new int[BATCH_MAX];
    private final boolean[] batchTombstone = new boolean[BATCH_MAX];
    private final long[] batchPreviousMain = new long[BATCH_MAX];
    private final int[] batchPreviousSub = new int[BATCH_MAX];
    private final boolean[] batchPreviousTombstone = new boolean[BATCH_MAX];
    private final Slice tombstoneValue = new Slice();
    private final KeyRecord tombstone = new KeyRecord();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    private long bytesLeft;
    private boolean mayList;
    /** Listed versions that the current sweep has removed. */
    private int purgedCount;

    public Compactor(KeySpace space, MachineMetadata metadata) {
        this.space = space;
        this.metadata = metadata;
        revisionCursor = space.revisions.cursor();
    }

    /** Makes a revision the oldest one that is readable. Returns why it cannot, or null. */
    public ApiError compact(long revision) {
        if (revision <= metadata.compactRevision()) {
            return ApiError.COMPACTED;
        }
        if (revision > space.revision()) {
            return ApiError.FUTURE_REVISION;
        }
        recent.onCompacted(revision, metadata.compactRevision());
        metadata.compactRevision(revision);
        return null;
    }

    /** Makes the sweep remove all compacted versions, including those of the last compaction. */
    public void purge() {
        if (metadata.listsCompactedVersions() && metadata.compactRevision() > 0) {
            metadata.purgeRevision(metadata.compactRevision());
        }
    }

    public RecentCompactions recent() {
        return recent;
    }

    /** Whether the sweep has passed a compaction at this revision, and no purge is left to do. */
    public boolean isSwept(long revision) {
        return hasPassed(revision) && (metadata.purgeRevision() == 0 || space.compacted.count() == 0);
    }

    /** Whether the sweep is beyond a compaction at this revision, although it may be working on a later one. */
    public boolean isBeyond(long revision) {
        return revision <= 0 || (metadata.sweptTarget() >= revision && metadata.sweptMain() > revision);
    }

    private boolean hasPassed(long revision) {
        return metadata.sweptTarget() >= revision && metadata.sweptMain() > metadata.sweptTarget();
    }

    /** Whether {@link #sweep} has work. */
    public boolean hasWork(long holdRevision) {
        long target = Math.min(metadata.compactRevision(), holdRevision);
        return target > metadata.sweptTarget() || metadata.sweptMain() <= metadata.sweptTarget() || isPurgeDue();
    }

    private boolean isPurgeDue() {
        return metadata.purgeRevision() != 0 && hasPassed(metadata.purgeRevision());
    }

    /**
     * Looks at about {@code budget} versions, removing those that are not needed to read at {@code holdRevision} or
     * after. Returns how many it looked at.
     *
     * @param isSpaceShort whether to remove every compacted version at once, and no more than the budget
     */
    public int sweep(int budget, long holdRevision, boolean isSpaceShort) {
        if (isSpaceShort && space.compacted.count() > 0) {
            return space.compacted.purge(budget);
        }
        mayList = !isSpaceShort && metadata.listsCompactedVersions();
        int done = walk(budget, holdRevision);
        if (done < budget && isPurgeDue()) {
            done += space.compacted.purge(budget - done);
            if (space.compacted.count() == 0) {
                metadata.purgeRevision(0);
            }
        }
        return done;
    }

    /** Whether {@link #sweep} can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    public boolean fetch(int budget, long holdRevision, boolean isSpaceShort, Fetch fetch) {
        return space.prefetcher.run(fetch, () -> {
            boolean onlyPurges = isSpaceShort && space.compacted.count() > 0;
            if (onlyPurges || (fetchWalk(budget, holdRevision) < budget && metadata.purgeRevision() != 0)) {
                space.compacted.fetchPurge(space.prefetcher, budget);
            }
        });
    }

    /** Returns the versions that it looked at. */
    private int fetchWalk(int budget, long holdRevision) {
        long previous = metadata.sweptTarget();
        long target = Math.max(previous, Math.min(metadata.compactRevision(), holdRevision));
        boolean startsAgain = target > previous && metadata.sweptMain() >= previous;
        long fromMain = startsAgain ? Math.max(previous, 0) : metadata.sweptMain();
        RevisionDescriptor.encodeKey(revisionKey, 0, fromMain, startsAgain ? 0 : metadata.sweptSub());
        Prefetcher prefetcher = space.prefetcher;
        int count = 0;
        boolean on = revisionCursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
        for (; on && count < prefetcher.lead(budget) && !prefetcher.isExhausted(); count++) {
            Slice key = revisionCursor.key();
            long main = RevisionDescriptor.main(key.buffer(), key.offset());
            int sub = RevisionDescriptor.sub(key.buffer(), key.offset());
            if (main > target) {
                break;
            }
            prefetcher.dryRun.attempt(() -> fetchVersion(main, sub, target, budget));
            on = revisionCursor.next();
        }
        return count;
    }

    private void fetchVersion(long main, int sub, long target, int budget) {
        VersionSummary.header(revisionCursor, content);
        DryRun dryRun = space.prefetcher.dryRun;
        if (content.previousMain() != 0 && content.previousMain() < target) {
            dryRun.attempt(() -> space.compacted.fetchDiscard(content.previousMain(), content.previousSub(), budget));
        }
        if (content.isTombstone() && main < target) {
            dryRun.attempt(() -> space.compacted.fetchDiscard(main, sub, budget));
            dryRun.attempt(() -> space.tombstones.fetchForRemoval(
                    content.buffer(), content.keyOffset(), content.keyLength(), budget));
        }
        space.observer().fetchSwept(content.buffer(), content.keyOffset(), content.keyLength());
    }

    private int walk(int budget, long holdRevision) {
        retarget(Math.min(metadata.compactRevision(), holdRevision));
        long target = metadata.sweptTarget();
        int done = 0;
        bytesLeft = SWEEP_BYTES_MAX;
        purgedCount = 0;
        while (done + purgedCount < budget && bytesLeft > 0 && metadata.sweptMain() <= target) {
            int collected = collect(target, Math.min(BATCH_MAX, budget - done));
            int count = 0;
            for (; count < collected && (count == 0 || bytesLeft > 0); count++) {
                removeOlder(count, target);
                space.observer().onSwept(batchMain[count], batch.buffer(), batch.offset(count), batch.length(count));
                if (batchTombstone[count] && batchMain[count] < target) {
                    removeTombstone(count);
                }
            }
            if (count == 0) {
                metadata.swept(target + 1, 0);
            } else {
                metadata.swept(batchMain[count - 1], batchSub[count - 1] + 1);
            }
            done += count;
        }
        return done + purgedCount;
    }

    private void retarget(long target) {
        long previous = metadata.sweptTarget();
        if (target > previous) {
            if (metadata.sweptMain() >= previous) {
                metadata.swept(Math.max(previous, 0), 0);
            }
            metadata.sweptTarget(target);
        }
    }

    private int collect(long target, int max) {
        batch.clear();
        int count = 0;
        RevisionDescriptor.encodeKey(revisionKey, 0, metadata.sweptMain(), metadata.sweptSub());
        boolean on = revisionCursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
        long bytes = 0;
        while (on && count < max && bytes < SWEEP_BYTES_MAX / 2 && !batch.isFull()) {
            Slice key = revisionCursor.key();
            long main = RevisionDescriptor.main(key.buffer(), key.offset());
            if (main > target) {
                break;
            }
            VersionSummary.header(revisionCursor, content);
            batchMain[count] = main;
            batchSub[count] = RevisionDescriptor.sub(key.buffer(), key.offset());
            batchTombstone[count] = content.isTombstone();
            batchPreviousMain[count] = content.previousMain();
            batchPreviousSub[count] = content.previousSub();
            batchPreviousTombstone[count] = content.isPreviousTombstone();
            batch.add(content.buffer(), content.keyOffset(), content.keyLength());
            count++;
            bytes += content.slice.length();
            on = revisionCursor.next();
        }
        bytesLeft -= bytes;
        return count;
    }

    /** Removes the preceding version, unless an interrupted sweep or its removal as a tombstone already did. */
    private void removeOlder(int i, long target) {
        if (batchPreviousMain[i] != 0 && batchPreviousMain[i] < target) {
            removeRevision(batchPreviousMain[i], batchPreviousSub[i], batchPreviousTombstone[i], batchMain[i]);
        }
    }

    private void removeTombstone(int i) {
        removeRevision(batchMain[i], batchSub[i], true, batchMain[i]);
        if (space.tombstones.get(batch.buffer(), batch.offset(i), batch.length(i), tombstoneValue)) {
            TombstoneDescriptor.decode(tombstoneValue, tombstone);
            // If the key was recreated and deleted again, the tombstone index points at the later deletion.
            if (tombstone.modRevision == batchMain[i] && tombstone.modSubRevision == batchSub[i]) {
                space.tombstones.remove(batch.buffer(), batch.offset(i), batch.length(i));
            }
        }
    }

    private void removeRevision(long main, int sub, boolean isTombstone, long successorMain) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        if (space.compacted.contains(main, sub)
                || !space.revisions.get(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, null)) {
            return;
        }
        long hash = VersionSummary.foundHash(space.revisions, main, sub, content);
        bytesLeft -= content.slice.length();
        purgedCount += space.compacted.discardFound(main, sub, mayList); // may fail on a full disk
        recent.onRemoved(main, isTombstone ? main : successorMain, hash);
    }
}
