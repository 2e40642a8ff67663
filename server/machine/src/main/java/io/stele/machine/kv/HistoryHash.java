package io.stele.machine.kv;

import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A checksum of history up to a revision, computed incrementally over a pinned state. It covers the versions that
 * compaction retains, whether or not the others are removed yet, so members with equal compact revisions agree.
 *
 * <p>The hash is a sum over versions, so a compacted version that is still stored can be subtracted when its successor
 * is reached.
 *
 * <p>{@code HashKV} sums all uncompacted versions up to a revision, in slices over a read view. Versions that are
 * compacted but not yet swept are subtracted, so members with the same compact revision agree. {@code Hash} is the same
 * sum at the current revision.
 *
 * <p>As in etcd, the revisions of a member's last ten compactions keep the hash from just before them, until it
 * restarts. The sweep adds up the versions that it removes, so a compaction needs no scan of the history.
 */
public final class HistoryHash implements AutoCloseable {
    private final ReadView view;
    private final Cursor cursor;
    private final Cursor older;
    private final Cursor compacted;
    private final RevisionView version = new RevisionView();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
    private final long compactRevision;
    private final long sweptBefore;
    private final long sweptTarget;
    private final long hashRevision;
    private boolean onVersion;
    private long sum;

    /** The revision must be neither compacted nor in the future. */
    public HistoryHash(PageStore store, long revision) {
        this(store, revision, null);
    }

    /** Likewise; but for the revision of a recent compaction, the hash from just before it. */
    public static HistoryHash of(PageStore store, long revision, RecentCompactions recent) {
        return new HistoryHash(store, revision, recent.find(revision));
    }

    private HistoryHash(PageStore store, long revision, RecentCompactions.Compaction before) {
        view = store.pin();
        UnsafeBuffer copy = new UnsafeBuffer(new byte[PageStoreContext.USER_METADATA_BYTES]);
        copy.putBytes(0, view.userMetadata(), 0, PageStoreContext.USER_METADATA_BYTES);
        MachineMetadata metadata = new MachineMetadata(copy);
        compactRevision = before == null ? metadata.compactRevision() : before.previousRevision();
        sum = before == null ? 0 : before.removedSum();
        sweptBefore = Math.min(metadata.sweptMain(), metadata.sweptTarget()); // versions at the target are retained
        sweptTarget = metadata.sweptTarget();
        hashRevision = revision;
        cursor = view.scan(TreeIds.REVISIONS);
        older = view.cursor(TreeIds.REVISIONS);
        compacted = view.cursor(TreeIds.COMPACTED);
        onVersion = cursor.first();
    }

    public long compactRevision() {
        return compactRevision;
    }

    public long hashRevision() {
        return hashRevision;
    }

    /** Whether {@link #add} can read its versions without waiting for the disk. If not, ask again later. */
    public boolean isReady(int budgetBytes) {
        return !onVersion || view.isReadyToScan(TreeIds.REVISIONS, cursor, budgetBytes);
    }

    /** Hashes about {@code budgetBytes} more; false when it is done. */
    public boolean add(int budgetBytes) {
        int left = budgetBytes;
        while (onVersion && left > 0) {
            Slice key = cursor.key();
            long main = RevisionDescriptor.main(key.buffer(), key.offset());
            if (main > hashRevision) {
                onVersion = false;
                break;
            }
            int sub = RevisionDescriptor.sub(key.buffer(), key.offset());
            left -= RevisionDescriptor.KEY_LENGTH;
            if (main <= sweptTarget && moveTo(compacted, main, sub)) {
                onVersion = cursor.next();
                continue;
            }
            left -= wrap(cursor);
            if (!version.isTombstone() || main >= compactRevision) {
                sum += hash(main, sub, version);
            }
            if (main <= compactRevision && main >= sweptBefore && version.previousMain() < compactRevision) {
                left -= withoutOlder(version.previousMain(), version.previousSub());
            }
            onVersion = cursor.next();
        }
        return onVersion;
    }

    /** Subtracts a version that was superseded before the compact revision, if it is still stored. */
    private int withoutOlder(long main, int sub) {
        if (main == 0 || !moveTo(older, main, sub) || moveTo(compacted, main, sub)) {
            return 0;
        }
        int length = wrap(older);
        if (!version.isTombstone() || main >= compactRevision) {
            sum -= hash(main, sub, version);
        }
        return length;
    }

    /** Whether the cursor's tree has this version. */
    private boolean moveTo(Cursor tree, long main, int sub) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        if (!tree.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH)) {
            return false;
        }
        Slice found = tree.key();
        return RevisionDescriptor.main(found.buffer(), found.offset()) == main
                && RevisionDescriptor.sub(found.buffer(), found.offset()) == sub;
    }

    private int wrap(Cursor at) {
        Slice value = at.value();
        version.slice.wrap(value.buffer(), value.offset(), value.length());
        version.wrap();
        return value.length();
    }

    /** Hashes the fields that clients can see, not the links between versions. */
    static long hash(long main, int sub, RevisionView version) {
        return StateDigest.hash(
                seed(main, sub, version), version.valueBuffer(), version.valueOffset(), version.valueLength());
    }

    /** The part of {@link #hash} that does not depend on the value. */
    static long seed(long main, int sub, RevisionView version) {
        long hash = StateDigest.hash(main, version.buffer(), version.keyOffset(), version.keyLength());
        return StateDigest.hash(hash + sub, version.createRevision(), version.version(), version.lease());
    }

    /** The hash, folded to 32 bits. */
    public int value() {
        return (int) (sum ^ (sum >>> Integer.SIZE));
    }

    @Override
    public void close() {
        view.close();
    }
}
