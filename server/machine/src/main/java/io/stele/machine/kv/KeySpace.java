package io.stele.machine.kv;

import io.stele.index.KeyIndex;
import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.ExtentAccess;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.SharedExtents;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import java.util.stream.Stream;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The keys and their versions: three trees and an index that always change together.
 *
 * <p>The tree of keys points at each live key's newest version. The tombstone index
 * ({@code tombstones}) points at each deleted key's tombstone until it is compacted.
 *
 * <p>Every version, tombstones too, has its whole content in the tree of revisions, and is linked to the ones before it
 * ({@link VersionChain}). So a range at the newest revision reads nothing but live keys, however long the history is.
 *
 * <p>All changes between {@link #begin} and {@link #end} are one revision; their order is the sub-revision.
 */
public final class KeySpace {
    /** As a number of a revision's changes: all of them. */
    public static final int ALL_CHANGES = Integer.MAX_VALUE;

    private static final int SCRATCH_FIRST = 64 * 1024;

    /** The most keys that one removal from the key tree takes: about a full leaf. */
    private static final int NEIGHBOURS_MAX = 64;

    public final BTree keys;
    public final BTree tombstones;
    public final BTree revisions;
    public final CompactedVersions compacted;
    public final Prefetcher prefetcher;

    private final PageStore store;
    private final KeyIndex index;
    private final MachineMetadata metadata;

    /** The compact revision when the state was opened, or after its last jump. */
    private long compactedAtBegin;

    private final StateDigest digest;
    final LeaseTable leases;
    private final KeyEntries entries;
    private volatile long sharedCompactRevision;

    private final VersionChain chain;
    private final SharedExtents extents;
    private final FoundVersions.Pool foundPool = new FoundVersions.Pool();
    private final VersionSummary summary = new VersionSummary();
    private final EntryChecksum entry = new EntryChecksum();
    private final SplitValue version = new SplitValue();
    private final Slice slice = new Slice();
    private final KeyRecord[] deleted =
            Stream.generate(KeyRecord::new).limit(NEIGHBOURS_MAX).toArray(KeyRecord[]::new);
    private final KeyRecord tombstone = new KeyRecord();
    private final KeyRecord next = new KeyRecord();
    private final UnsafeBuffer keyRecordScratch = scratch(KeyDescriptor.LENGTH_MAX);
    private final UnsafeBuffer revisionKeyScratch = scratch(RevisionDescriptor.KEY_LENGTH);
    private final UnsafeBuffer tombstoneScratch = scratch(TombstoneDescriptor.LENGTH);
    private UnsafeBuffer revisionScratch = scratch(SCRATCH_FIRST);

    private long revision;
    private int changes;
    private long appendedBytes;
    private long appendedCount;
    private ChangeListener listener = ChangeListener.NONE;
    private final RevisionView change = new RevisionView();
    private final RevisionView pair = new RevisionView();
    private KeyObserver observer;

    public KeySpace(PageStore store, KeyIndex index, MachineMetadata metadata, StateDigest digest, LeaseTable leases) {
        this.store = store;
        extents = store.sharedExtents();
        keys = store.tree(TreeIds.KEYS);
        tombstones = store.tree(TreeIds.TOMBSTONES);
        revisions = store.tree(TreeIds.REVISIONS);
        revisions.expectAppends();
        compacted = new CompactedVersions(store, metadata);
        prefetcher = new Prefetcher(store, this);
        chain = new VersionChain(revisions, metadata);
        this.index = index;
        entries = new KeyEntries(index, revisions);
        sharedCompactRevision = metadata.compactRevision();
        this.metadata = metadata;
        compactedAtBegin = metadata.compactRevision();
        this.digest = digest;
        this.leases = leases;
        revision = metadata.revision();
    }

    public KeyEntries entries() {
        return entries;
    }

    public FoundVersions.Pool foundPool() {
        return foundPool;
    }

    public SharedExtents extents() {
        return extents;
    }

    public VersionChain chain() {
        return chain;
    }

    /** The newest revision; within an entry that has changed something already, that entry's. */
    public long revision() {
        return changes > 0 ? revision + 1 : revision;
    }

    /** The changes of {@link #revision} that have been made, if more may follow; otherwise {@link #ALL_CHANGES}. */
    public int changeCount() {
        return changes > 0 ? changes : ALL_CHANGES;
    }

    /** The newest revision before the entry that is being applied. */
    long committedRevision() {
        return revision;
    }

    public long compactRevision() {
        return metadata.compactRevision();
    }

    /** For any thread: the compact revision after the last whole entry. */
    public long sharedCompactRevision() {
        return sharedCompactRevision;
    }

    /** Bytes of the versions that were added since this state was opened. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** The versions that were added since this state was opened. */
    public long appendedCount() {
        return appendedCount;
    }

    /** From now on the store keeps long versions in extents. The state must be at feature level 3. */
    public void useExtents() {
        revisions.useExtents(summary);
    }

    public KeyIndex index() {
        return index;
    }

    /** On any thread. */
    public ExtentAccess newExtentAccess() {
        return store.sharedExtents().newAccess();
    }

    /** Sets the listener that is called for every change. */
    public void listener(ChangeListener value) {
        listener = value;
    }

    /** Must be set before the first change. */
    public void observer(KeyObserver value) {
        observer = value;
    }

    public KeyObserver observer() {
        return observer;
    }

    /** Names the log entry that is applied next, and its CRC32C. Its bytes must not change while it is applied. */
    public void onEntry(DirectBuffer buffer, int offset, int length, int crc) {
        entry.reset(buffer, offset, length, crc);
    }

    /** Whether a value, if put, is stored with a checksum that is derived from its entry's. */
    boolean carriesChecksum(int valueLength, int entryLength) {
        return EntryChecksum.isDerived(valueLength, entryLength)
                && revisions.belongsInExtent(valueLength)
                && revisions.belongsInExtent(entryLength + RevisionDescriptor.HEADER_LENGTH_MAX);
    }

    public void begin() {
        assert changes == 0 : "an entry has not been ended";
    }

    /** Skips revisions that lost writes may have had. No reader can follow the history across them. */
    public void jump(long amount) {
        assert changes == 0 && amount > 0 : amount;
        revision = Math.addExact(revision, amount);
        metadata.revision(revision);
        compactedAtBegin = revision;
        listener.onJump(revision);
    }

    /** Makes the changes since {@link #begin} a revision, if there are any. */
    public void end() {
        if (changes > 0) {
            revision++;
            changes = 0;
            metadata.revision(revision);
            listener.onRevision(revision);
        }
        metadata.digest(digest.low(), digest.high());
        if (sharedCompactRevision != metadata.compactRevision()) {
            sharedCompactRevision = metadata.compactRevision();
        }
    }

    /** The newest version of a live key. */
    public boolean find(DirectBuffer key, int offset, int length, KeyRecord into) {
        if (!keys.get(key, offset, length, slice)) {
            return false;
        }
        KeyDescriptor.decode(slice, into);
        return true;
    }

    /** Like {@link #find}, for a {@link #put} of the same key that comes next: it need not search the tree again. */
    boolean findForPut(DirectBuffer key, int offset, int length, KeyRecord into) {
        if (!keys.seekForPut(key, offset, length, slice)) {
            return false;
        }
        KeyDescriptor.decode(slice, into);
        return true;
    }

    /** Like {@link #find}, for a comparison, whose key the transaction usually puts. */
    public boolean findCompared(DirectBuffer key, int offset, int length, KeyRecord into) {
        if (!keys.getRecent(key, offset, length, slice)) {
            return false;
        }
        KeyDescriptor.decode(slice, into);
        return true;
    }

    /** The version that a key had at a revision; only create, mod and sub-revision, version and lease are filled in. */
    public boolean findAt(
            DirectBuffer key, int offset, int length, long atRevision, KeyRecord into, RevisionView content) {
        boolean live = find(key, offset, length, into);
        if (live && into.modRevision <= atRevision) {
            return true;
        }
        if (!live && !findTombstone(key, offset, length, into)) {
            return false;
        }
        return findOlder(into, atRevision, content);
    }

    /** From a key's newest version, or its tombstone, goes back to its version at a revision. */
    public boolean findOlder(KeyRecord record, long atRevision, RevisionView content) {
        if (record.modRevision <= atRevision || !chain.find(record.modRevision, record.modSubRevision, atRevision)) {
            return false;
        }
        record.modRevision = chain.main();
        record.modSubRevision = chain.sub();
        fill(record, content);
        return true;
    }

    /** The tombstone of a deleted key. */
    public boolean findTombstone(DirectBuffer key, int offset, int length, KeyRecord into) {
        if (tombstones.entryCount() == 0 || !tombstones.get(key, offset, length, slice)) {
            return false;
        }
        TombstoneDescriptor.decode(slice, into);
        into.version = 0;
        return true;
    }

    /** Completes a record of which only the revision is known. */
    public void fill(KeyRecord record, RevisionView content) {
        header(record.modRevision, record.modSubRevision, content);
        record.createRevision = content.createRevision();
        record.version = content.version();
        record.lease = content.lease();
    }

    /** The header and key of a version that must exist. Its value may be missing from the view. */
    public RevisionView header(long main, int sub, RevisionView into) {
        RevisionDescriptor.encodeKey(revisionKeyScratch, 0, main, sub);
        if (!revisions.get(revisionKeyScratch, 0, RevisionDescriptor.KEY_LENGTH, null)) {
            throw new IllegalStateException("revision " + main + "." + sub + " is missing");
        }
        return VersionSummary.foundHeader(revisions, into);
    }

    /** Adds a version to a reply as a pair. A reply that is only being measured does not read the value. */
    public void writePair(long main, int sub, ReplyEncoder reply) {
        if (reply.measured() == null) {
            reply.keyValue(content(main, sub, pair), main, sub);
            return;
        }
        header(main, sub, pair);
        int valueLength = revisions.foundValueLength() - (pair.valueOffset() - pair.slice.offset());
        reply.measured()
                .addPair(pair.keyLength(), valueLength, pair.createRevision(), main, pair.version(), pair.lease());
    }

    /** The content of a version that must exist. */
    public RevisionView content(long main, int sub, RevisionView into) {
        if (!hasContent(main, sub, into)) {
            throw new IllegalStateException("revision " + main + "." + sub + " is missing");
        }
        return into;
    }

    /** Whether a version exists; if so, its content. */
    public boolean hasContent(long main, int sub, RevisionView into) {
        RevisionDescriptor.encodeKey(revisionKeyScratch, 0, main, sub);
        boolean found = revisions.get(revisionKeyScratch, 0, RevisionDescriptor.KEY_LENGTH, into.slice);
        if (found) {
            into.wrap();
        }
        return found;
    }

    /**
     * Sets a key. {@code existing} is what {@link #findForPut} has just found for it, or null. The value may lie in the
     * page store; the key may not.
     */
    void put(
            DirectBuffer key,
            int keyOffset,
            int keyLength,
            KeyRecord existing,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            long lease) {
        next.createRevision = existing == null ? revision + 1 : existing.createRevision;
        next.modRevision = revision + 1;
        next.modSubRevision = changes;
        next.version = existing == null ? 1 : existing.version + 1;
        next.lease = lease;
        int headLength = encodeHead(key, keyOffset, keyLength, older(key, keyOffset, keyLength, existing));
        summary.reset();
        append(headLength, value, valueOffset, valueLength);
        next.valueHash = summary.valueHash(change);
        keys.putSought(keyRecordScratch, 0, KeyDescriptor.encode(keyRecordScratch, 0, next), true);
        index.invalidate(key, keyOffset, keyLength);
        digest.replaceKey(key, keyOffset, keyLength, existing, next);
        long oldLease = existing == null ? 0 : existing.lease;
        if (oldLease != lease) {
            leases.move(key, keyOffset, keyLength, oldLease, lease);
        }
        changes++;
    }

    /** Deletes a key if it exists, and detaches it from its lease. The key may not lie in the page store. */
    boolean delete(DirectBuffer key, int offset, int length) {
        if (!find(key, offset, length, deleted[0])) {
            return false;
        }
        keys.removeFound();
        recordDeletion(key, offset, length, deleted[0], true);
        return true;
    }

    /** Deletes keys that exist, given in ascending order; {@code detaches} is false if the caller has detached them. */
    void delete(KeyBatch batch, boolean detaches, YieldHook yieldHook) {
        store.beginBatch();
        try {
            for (int first = 0; first < batch.count(); ) {
                int count = removeNeighbours(batch, first);
                for (int i = 0; i < count; i++, first++) {
                    recordDeletion(batch.buffer(), batch.offset(first), batch.length(first), deleted[i], detaches);
                    yieldHook.run();
                }
            }
        } finally {
            store.endBatch();
        }
    }

    /** Removes a key and the batch's next keys in its leaf. Returns how many; {@link #deleted} has their records. */
    private int removeNeighbours(KeyBatch batch, int first) {
        DirectBuffer buffer = batch.buffer();
        if (!find(buffer, batch.offset(first), batch.length(first), deleted[0])) {
            throw new IllegalStateException("a key that is being deleted does not exist");
        }
        int countMax = Math.min(NEIGHBOURS_MAX, batch.count() - first);
        int count = 1;
        while (count < countMax
                && keys.followsFound(count, buffer, batch.offset(first + count), batch.length(first + count), slice)) {
            KeyDescriptor.decode(slice, deleted[count++]);
        }
        keys.removeFound(count);
        return count;
    }

    /** Writes the tombstone of a key that was removed from the key tree. */
    private void recordDeletion(DirectBuffer key, int offset, int length, KeyRecord previous, boolean detaches) {
        next.createRevision = 0;
        next.modRevision = revision + 1;
        next.modSubRevision = changes;
        next.version = 0;
        next.lease = 0;
        int headLength = encodeHead(key, offset, length, previous);
        digest.removeKey(key, offset, length, previous);
        append(headLength, revisionScratch, headLength, 0);
        TombstoneDescriptor.encode(tombstoneScratch, 0, next);
        tombstones.put(key, offset, length, tombstoneScratch, 0, TombstoneDescriptor.LENGTH, false);
        index.remove(key, offset, length);
        if (detaches && previous.lease != 0) {
            leases.move(key, offset, length, previous.lease, 0);
        }
        changes++;
    }

    /** The version that a put follows: the live one, or a tombstone, which leaves the tombstone index; or null. */
    private KeyRecord older(DirectBuffer key, int offset, int length, KeyRecord existing) {
        if (existing != null) {
            return existing;
        }
        if (!findTombstone(key, offset, length, tombstone)) {
            return null;
        }
        tombstones.remove(key, offset, length);
        return tombstone;
    }

    /** Encodes the next version's tree key, and its content up to the value; returns the length of that content. */
    private int encodeHead(DirectBuffer key, int offset, int length, KeyRecord older) {
        chain.extend(older, next);
        RevisionDescriptor.encodeKey(revisionKeyScratch, 0, next.modRevision, next.modSubRevision);
        expandScratch(0, RevisionDescriptor.HEADER_LENGTH_MAX + length);
        int headerLength = RevisionDescriptor.encodeHeader(revisionScratch, next, older, length);
        revisionScratch.putBytes(headerLength, key, offset, length);
        return headerLength + length;
    }

    private void expandScratch(int keptLength, int length) {
        if (revisionScratch.capacity() < length) {
            UnsafeBuffer larger = scratch(length + length / 2);
            larger.putBytes(0, revisionScratch, 0, keptLength);
            revisionScratch = larger;
        }
    }

    /** Adds the version whose head was just encoded. A long value goes from its log entry straight to an extent. */
    private void append(int headLength, DirectBuffer value, int offset, int length) {
        int keyLength = RevisionDescriptor.KEY_LENGTH;
        int contentLength = headLength + length;
        version.head.wrap(revisionScratch, 0, headLength);
        version.tail.wrap(value, offset, length);
        long countBefore = revisions.entryCount();
        boolean isStored = revisions.belongsInExtent(contentLength)
                && entry.covers(value, offset, length)
                && revisions.tryPutInExtent(revisionKeyScratch, 0, keyLength, version, entry.of(version));
        if (!isStored) {
            expandScratch(headLength, contentLength);
            revisionScratch.putBytes(headLength, value, offset, length);
            version.head.wrap(revisionScratch, 0, contentLength);
            version.tail.wrap(revisionScratch, contentLength, 0);
            revisions.put(revisionKeyScratch, 0, keyLength, revisionScratch, 0, contentLength, false);
        }
        assert revisions.entryCount() > countBefore : "a revision is written once";
        appendedBytes += contentLength;
        appendedCount++;
        observer.onChange(next.modRevision, change.wrap(version));
        listener.onChange(next.modRevision, next.modSubRevision, change);
    }

    /** The revision from which no version has been removed. It precedes the compact revision until that is swept. */
    public long historyBegin() {
        return Math.max(compactedAtBegin, metadata.sweptTarget());
    }

    /** Counts the keys in a range without reading them. A single key counts as 1, even if it is absent. */
    public long count(KeyRange range) {
        if (range.isSingleKey()) {
            return 1;
        }
        return range.isEmptyRange()
                ? 0
                : keys.countRange(
                        range.buffer(),
                        range.keyOffset(),
                        range.keyLength(),
                        range.isUnbounded() ? null : range.buffer(),
                        range.endOffset(),
                        range.endLength());
    }

    public static UnsafeBuffer scratch(int length) {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, Long.BYTES));
    }
}
