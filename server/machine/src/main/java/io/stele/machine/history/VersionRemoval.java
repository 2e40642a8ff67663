package io.stele.machine.history;

import static io.stele.machine.record.RevisionDescriptor.KEY_LENGTH;

import io.stele.machine.kv.CompactedVersions;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.storage.page.LeafPruner;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.layout.Slice;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Removes {@link EndedVersions} from the tree of revisions, with one visit to each of their leaves. A leaf is rewritten
 * if its compacted versions take half of it, or their extents four times its length. Otherwise the ended versions are
 * only listed among the {@link CompactedVersions}.
 *
 * <p>Versions go in revision order. So whenever a checkpoint freezes the state, each key has lost only its oldest
 * versions, and the successor of every version that is left still links to it.
 */
final class VersionRemoval {
    /** A leaf's extents are far larger than the leaf. So this factor wastes little space, and saves most copies. */
    private static final int EXTENT_DISCOUNT = 8;

    /** Finding a leaf and changing its parent take about as long as removing this many versions from it. */
    private static final int VERSIONS_PER_VISIT = 16;

    /** A leaf is verified as a whole if at least one in so many of its versions has ended. */
    private static final int DENSE_SHARE = 8;

    private final PageStore store;
    private final KeySpace space;
    private final EndedVersions ended;
    private final RecentCompactions recent;
    private final LeafPruner leaf;
    private final RevisionView content = new RevisionView();
    private final Slice slice = new Slice();
    private final KeyRecord tombstone = new KeyRecord();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(KEY_LENGTH);

    /** For each ended version of the current leaf: its index there, or -1 if it is gone already. */
    private final IntArrayList indexes = new IntArrayList();

    /** The position of the next ended version. */
    private int next;

    private int fetchedEnd;
    private long bytesLeft;

    VersionRemoval(PageStore store, KeySpace space, EndedVersions ended, RecentCompactions recent) {
        this.store = store;
        this.space = space;
        this.ended = ended;
        this.recent = recent;
        leaf = space.revisions.pruner();
    }

    /** The next step begins with the first of the ended versions. */
    void restart() {
        next = 0;
    }

    boolean isDone() {
        return next == ended.count();
    }

    /**
     * Removes or lists about {@code budget} ended versions, and returns how many.
     *
     * @param isSpaceShort whether to visit only one leaf, and to stop in it when the disk has no more space
     */
    int step(int budget, boolean mayList, boolean isSpaceShort) {
        int first = next;
        bytesLeft = Compactor.STEP_BYTES_MAX;
        leaf.begin();
        try {
            int visitsLeft = isSpaceShort ? 1 : visitsFor(budget);
            for (; visitsLeft > 0 && next - first < budget && bytesLeft > 0 && !isDone(); visitsLeft--) {
                if (leaf.seek(encode(next), 0, KEY_LENGTH) < 0) {
                    next++; // a tombstone ends twice, and a stretch is repeated after a restart
                } else {
                    visit(mayList, isSpaceShort);
                }
            }
            leaf.flush();
        } finally {
            leaf.end();
        }
        return next - first;
    }

    /** Removes about {@code budget} listed versions, the oldest first, and returns how many. */
    int purge(int budget, boolean isSpaceShort) {
        int count = 0;
        leaf.begin();
        try {
            int visitsLeft = isSpaceShort ? 1 : visitsFor(budget);
            revisionKey.setMemory(0, KEY_LENGTH, (byte) 0);
            for (; visitsLeft > 0 && count < budget && space.compacted.advance(revisionKey); visitsLeft--) {
                if (leaf.seek(revisionKey, 0, KEY_LENGTH) < 0) {
                    throw new IllegalStateException("a version that is listed as compacted is missing");
                }
                leaf.verifyLeaf();
                count += space.compacted.moveToMarks(leaf);
                leaf.prune();
            }
            leaf.flush();
        } finally {
            leaf.end();
        }
        return count;
    }

    /** In a dry run: what {@link #step} reads. */
    void fetchStep(int budget) {
        Prefetcher prefetcher = space.prefetcher;
        fetchedEnd = next;
        for (int visits = 0; visits < prefetcher.lead(visitsFor(budget)) && !prefetcher.isExhausted(); visits++) {
            if (fetchedEnd == ended.count() || fetchedEnd - next >= prefetcher.lead(budget)) {
                break;
            }
            int first = fetchedEnd++;
            prefetcher.dryRun.attempt(() -> fetchVisit(first));
        }
    }

    /** In a dry run: what {@link #purge} reads. */
    void fetchPurge(int budget) {
        Prefetcher prefetcher = space.prefetcher;
        revisionKey.setMemory(0, KEY_LENGTH, (byte) 0);
        for (int visits = 0; visits < prefetcher.lead(visitsFor(budget)) && !prefetcher.isExhausted(); visits++) {
            if (!space.compacted.advance(revisionKey)) {
                break;
            }
            prefetcher.dryRun.attempt(() -> {
                if (leaf.seek(revisionKey, 0, KEY_LENGTH) >= 0) {
                    leaf.key(leaf.entryCount() - 1, slice)
                            .buffer()
                            .getBytes(slice.offset(), revisionKey, 0, KEY_LENGTH);
                    fetchRewrite(0);
                }
            });
            RevisionDescriptor.encodeKey(
                    revisionKey,
                    0,
                    RevisionDescriptor.main(revisionKey, 0),
                    RevisionDescriptor.sub(revisionKey, 0) + 1);
        }
    }

    private static int visitsFor(int budget) {
        return 1 + budget / VERSIONS_PER_VISIT;
    }

    private void visit(boolean mayList, boolean isSpaceShort) {
        int count = endOfLeaf(next) - next;
        if (count * DENSE_SHARE >= leaf.entryCount()) {
            leaf.verifyLeaf();
        }
        indexes.clear();
        for (int i = 0; i < count; i++) {
            boolean isRepeated = i > 0 && isSame(next + i, next + i - 1);
            indexes.addInt(isRepeated ? -1 : leaf.indexOf(encode(next + i), 0, KEY_LENGTH));
        }
        boolean rewrites = !mayList || leaf.isUnfrozen() || isWorthRewriting();
        if (rewrites) {
            leaf.verifyLeaf();
            space.compacted.moveToMarks(leaf);
        }
        for (int i = 0; i < count && (i == 0 || mayContinue(isSpaceShort)); i++, next++) {
            int index = indexes.getInt(i);
            if (index >= 0 && (rewrites ? leaf.mark(index) : list(index))) {
                onGone(index);
            }
        }
        if (rewrites) {
            leaf.prune();
        }
    }

    private boolean mayContinue(boolean isSpaceShort) {
        return bytesLeft > 0 && (!isSpaceShort || store.ensureSpace(Compactor.REMOVALS_PER_VERSION, 0));
    }

    /** The position of the first ended version after the current leaf. */
    private int endOfLeaf(int from) {
        leaf.key(leaf.entryCount() - 1, slice);
        long lastMain = RevisionDescriptor.main(slice.buffer(), slice.offset());
        int lastSub = RevisionDescriptor.sub(slice.buffer(), slice.offset());
        int end = from;
        while (end < ended.count()
                && (ended.main(end) < lastMain || (ended.main(end) == lastMain && ended.sub(end) <= lastSub))) {
            end++;
        }
        return end;
    }

    /** Assumes that the leaf's listed versions are as long as those that have ended now. */
    private boolean isWorthRewriting() {
        int count = 0;
        long weight = 0;
        for (int i = 0; i < indexes.size(); i++) {
            int index = indexes.getInt(i);
            if (index >= 0) {
                count++;
                weight += leaf.entryBytes(index) + leaf.outsideBytes(index) / EXTENT_DISCOUNT;
            }
        }
        if (2 * weight >= leaf.usedBytes()) {
            return true;
        }
        int total = count + space.compacted.countIn(leaf);
        return total >= leaf.entryCount() || 2 * weight * total >= (long) leaf.usedBytes() * count;
    }

    private boolean list(int index) {
        return space.compacted.add(encode(next), leaf.entryBytes(index) + leaf.outsideBytes(index));
    }

    /** Accounts for the next ended version, which has just been marked or listed. */
    private void onGone(int index) {
        long main = ended.main(next);
        int sub = ended.sub(next);
        long hash = VersionSummary.hash(leaf, index, main, sub, content);
        bytesLeft -= content.slice.length();
        recent.onRemoved(main, content.isTombstone() ? main : ended.endedAt(next), hash);
        if (content.isTombstone()
                && space.tombstones.get(content.buffer(), content.keyOffset(), content.keyLength(), slice)) {
            TombstoneDescriptor.decode(slice, tombstone);
            // If the key was recreated and deleted again, the tombstone index points at the later deletion.
            if (tombstone.modRevision == main && tombstone.modSubRevision == sub) {
                space.tombstones.removeFound();
            }
        }
    }

    private void fetchVisit(int first) {
        if (leaf.seek(encode(first), 0, KEY_LENGTH) < 0) {
            return;
        }
        DryRun dryRun = space.prefetcher.dryRun;
        int end = endOfLeaf(first);
        fetchedEnd = end;
        boolean readsOnlyLeaf = space.tombstones.entryCount() == 0 && leaf.isAllInline();
        for (int position = first; !readsOnlyLeaf && position < end && !space.prefetcher.isExhausted(); position++) {
            int index = leaf.indexOf(encode(position), 0, KEY_LENGTH);
            if (index >= 0) {
                dryRun.attempt(() -> fetchVersion(index, end - first));
            }
        }
        fetchRewrite(end - first);
    }

    private void fetchVersion(int index, int count) {
        VersionSummary.header(leaf, index, content);
        if (content.isTombstone()) {
            space.tombstones.fetchForRemoval(content.buffer(), content.keyOffset(), content.keyLength(), count);
        }
    }

    private void fetchRewrite(int endedCount) {
        leaf.fetchNeighbours(endedCount + space.compacted.fetch(leaf));
    }

    private boolean isSame(int position, int other) {
        return ended.main(position) == ended.main(other) && ended.sub(position) == ended.sub(other);
    }

    private UnsafeBuffer encode(int position) {
        RevisionDescriptor.encodeKey(revisionKey, 0, ended.main(position), ended.sub(position));
        return revisionKey;
    }
}
