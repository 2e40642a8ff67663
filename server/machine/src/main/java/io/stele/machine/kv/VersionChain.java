package io.stele.machine.kv;

import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.BTree;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A key's versions, tombstones too, from the newest to the oldest. Each is in the tree of revisions and links to its
 * predecessor and to its anchor, a version much further back:
 *
 * <pre>
 *   depth:   0  1 .. 15 16 17 .. 32 33 .. 240 .. 256 257 .. 272
 *   anchor:  -  0 ..  0  0 16 ..  0 32 ..   0 ..   0 256 .. 256
 * </pre>
 *
 * <p>The anchor of depth d is the last version before it whose depth is a multiple of one more power of 16 than d is.
 * So any version among thousands is found in some dozens of steps, among millions in a few hundred, and overwriting a
 * key writes nothing but its new version: there is no tree of old versions by key, in which each put would touch a
 * page.
 *
 * <p>At each multiple of 16, a put finds its anchor by reading an old version, which may long have left the page cache.
 * From feature level 7 on, it leaves such an anchor out if that is the first version: only a read from before the key
 * existed could use it, and then takes the steps of a read of the first version. So the first 288 puts of a key read no
 * history.
 *
 * <p>Links may lead to versions that are compacted away. They are never followed: a read at an uncompacted revision
 * stops before them.
 */
public final class VersionChain {
    private static final int FAN = 16;

    /** Finds a version's header in the tree of revisions, or in a read view of it. */
    public interface Headers {
        boolean load(DirectBuffer revisionKey, RevisionView into);
    }

    private final Headers headers;
    private final MachineMetadata metadata;
    private final RevisionView content = new RevisionView();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
    private long main;
    private int sub;

    public VersionChain(BTree revisions, MachineMetadata metadata) {
        this((key, into) -> load(revisions, key, into), metadata);
    }

    public VersionChain(Headers headers, MachineMetadata metadata) {
        this.headers = headers;
        this.metadata = metadata;
    }

    /** Depth of the anchor of a version at a depth above 0. */
    public static int anchorDepth(int depth) {
        long power = FAN;
        while (depth % power == 0) {
            power *= FAN;
        }
        return (int) (depth - depth % power);
    }

    /** Whether a version at a depth above 0 gets no anchor. */
    public static boolean omitsAnchor(int depth, int featureLevel) {
        return depth % FAN == 0 && anchorDepth(depth) == 0 && featureLevel >= MachineMetadata.SPARSE_ANCHORS_LEVEL;
    }

    /** Sets depth and anchor of the version that follows a key's newest one, or of a key's first where that is null. */
    public void extend(KeyRecord newest, KeyRecord next) {
        // The depth wraps to 0 on overflow; the links still lead to the older versions.
        next.depth = newest == null ? 0 : Math.max(0, newest.depth + 1);
        next.anchorRevision = 0;
        next.anchorSubRevision = 0;
        if (next.depth == 0) {
            return;
        }
        if (newest.depth % FAN == 0) {
            next.anchorRevision = newest.modRevision;
            next.anchorSubRevision = newest.modSubRevision;
            return;
        }
        if (omitsAnchor(next.depth, metadata.featureLevel())) {
            return;
        }
        next.anchorRevision = newest.anchorRevision;
        next.anchorSubRevision = newest.anchorSubRevision;
        int target = anchorDepth(next.depth);
        for (int depth = anchorDepth(newest.depth); depth != target; depth = anchorDepth(depth)) {
            follow(next);
        }
    }

    /** Replaces the anchor by its own anchor, or by none if that is compacted and can never be read. */
    private void follow(KeyRecord next) {
        long anchor = next.anchorRevision;
        if (anchor == 0) {
            return;
        }
        boolean wanted = anchor > metadata.compactRevision() && load(anchor, next.anchorSubRevision);
        next.anchorRevision = wanted ? content.anchorMain() : 0;
        next.anchorSubRevision = wanted ? content.anchorSub() : 0;
    }

    /**
     * From a version after {@code atRevision}, finds the newest one that is not. False if there is none, or if it is a
     * tombstone; else {@link #main()} and {@link #sub()} say where it is.
     */
    public boolean find(long fromMain, int fromSub, long atRevision) {
        return find(fromMain, fromSub, atRevision, KeySpace.ALL_CHANGES);
    }

    /** Whether a version was written after the first {@code changeCount} changes of a revision. */
    public static boolean isAfter(long main, int sub, long revision, int changeCount) {
        return main > revision || (main == revision && sub >= changeCount);
    }

    /** Like {@link #find(long, int, long)}, for the state after the first {@code changeCount} changes of a revision. */
    boolean find(long fromMain, int fromSub, long atRevision, int changeCount) {
        main = fromMain;
        sub = fromSub;
        while (isAfter(main, sub, atRevision, changeCount)) {
            if (!load(main, sub)) {
                throw new IllegalStateException("revision " + main + "." + sub + " is missing");
            }
            if (isAfter(content.anchorMain(), content.anchorSub(), atRevision, changeCount)) {
                main = content.anchorMain();
                sub = content.anchorSub();
            } else {
                main = content.previousMain();
                sub = content.previousSub();
                if (!isAfter(main, sub, atRevision, changeCount)) {
                    return main != 0 && !content.isPreviousTombstone();
                }
            }
        }
        throw new IllegalArgumentException("version " + fromMain + " is not after " + atRevision);
    }

    /**
     * Like {@link #find}, from a key's record, which gets the mod and sub-revision. The version that is found is not
     * read: its create revision and its number follow from its successor. If that is a tombstone, the number is not
     * positive, and both are unknown.
     */
    public boolean goBack(KeyRecord record, long atRevision, int changeCount) {
        // Only a first version can follow a tombstone. A tombstone has the number 0.
        boolean anchorIsPrevious = record.version != 1 && record.depth % FAN == 1 && record.anchorRevision != 0;
        if (anchorIsPrevious && !isAfter(record.anchorRevision, record.anchorSubRevision, atRevision, changeCount)) {
            main = record.anchorRevision;
            sub = record.anchorSubRevision;
        } else if (find(record.modRevision, record.modSubRevision, atRevision, changeCount)) {
            record.createRevision = content.createRevision();
            record.version = content.version();
        } else {
            return false;
        }
        record.modRevision = main;
        record.modSubRevision = sub;
        record.version--;
        return true;
    }

    public long main() {
        return main;
    }

    public int sub() {
        return sub;
    }

    private boolean load(long ofMain, int ofSub) {
        RevisionDescriptor.encodeKey(revisionKey, 0, ofMain, ofSub);
        return headers.load(revisionKey, content);
    }

    private static boolean load(BTree revisions, DirectBuffer key, RevisionView into) {
        boolean found = revisions.get(key, 0, RevisionDescriptor.KEY_LENGTH, null);
        if (found) {
            VersionSummary.foundHeader(revisions, into);
        }
        return found;
    }
}
