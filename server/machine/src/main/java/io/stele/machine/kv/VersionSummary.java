package io.stele.machine.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.storage.page.BTree;
import io.stele.storage.page.LeafPruner;
import io.stele.storage.page.ValueSummary;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import org.agrona.MutableDirectBuffer;

/**
 * What the tree of revisions keeps of a version whose value lies in an extent. With it the node follows links between
 * versions, counts keys and compacts without reading values.
 *
 * <pre>
 *   0               8
 *   +---------------+---------------------------------+-----+
 *   | history hash  | header, see RevisionDescriptor  | key |
 *   +---------------+---------------------------------+-----+
 * </pre>
 *
 * A version with a long key has no summary, and is read whole.
 */
public final class VersionSummary implements ValueSummary {
    private static final int HEADER = Long.BYTES;

    private final RevisionView version = new RevisionView();

    private final long[] hashes = new long[2];
    private boolean hasHashed;

    @Override
    public int write(Slice key, SplitValue value, MutableDirectBuffer into) {
        if (key.length() != RevisionDescriptor.KEY_LENGTH || version.tryWrap(value) != null) {
            return 0; // from a damaged snapshot, which is rejected when it is complete
        }
        int copiedLength = value.length() - version.valueLength();
        if (HEADER + copiedLength > into.capacity()) {
            return 0;
        }
        long main = RevisionDescriptor.main(key.buffer(), key.offset());
        int sub = RevisionDescriptor.sub(key.buffer(), key.offset());
        long seed = HistoryHash.seed(main, sub, version);
        StateDigest.hashBoth(seed, version.valueBuffer(), version.valueOffset(), version.valueLength(), hashes);
        hasHashed = true;
        into.putLong(0, hashes[1], LITTLE_ENDIAN);
        into.putBytes(HEADER, value.head.buffer(), value.head.offset(), copiedLength);
        return HEADER + copiedLength;
    }

    /** Call before a put whose {@link #valueHash} is needed. */
    public void reset() {
        hasHashed = false;
    }

    /** The {@link StateDigest#valueHash} of the version that was just put. Its summary has usually computed it. */
    public long valueHash(RevisionView put) {
        return hasHashed ? hashes[0] : StateDigest.valueHash(put.valueBuffer(), put.valueOffset(), put.valueLength());
    }

    /** The header and key of the version at the cursor. The view's value may be missing. */
    public static RevisionView header(Cursor revisions, RevisionView into) {
        Slice summary = revisions.summary();
        Slice found = summary == null ? revisions.value() : summary;
        int skipped = summary == null ? 0 : HEADER;
        into.slice.wrap(found.buffer(), found.offset() + skipped, found.length() - skipped);
        return into.wrap();
    }

    /** Likewise of the version that the tree has just found. */
    static RevisionView foundHeader(BTree revisions, RevisionView into) {
        Slice slice = into.slice;
        if (revisions.foundSummary(slice)) {
            slice.wrap(slice.buffer(), slice.offset() + HEADER, slice.length() - HEADER);
        } else {
            revisions.foundValue(slice);
        }
        return into.wrap();
    }

    /** Likewise of a version in the pruner's current leaf. Returns whether the view has the value too. */
    public static boolean header(LeafPruner leaf, int index, RevisionView into) {
        Slice slice = into.slice;
        boolean hasSummary = leaf.summary(index, slice);
        if (hasSummary) {
            slice.wrap(slice.buffer(), slice.offset() + HEADER, slice.length() - HEADER);
        } else {
            leaf.value(index, slice);
        }
        into.wrap();
        return !hasSummary;
    }

    /** The {@link HistoryHash} of a version in the pruner's current leaf. The view gets its header and key. */
    public static long hash(LeafPruner leaf, int index, long main, int sub, RevisionView into) {
        return header(leaf, index, into)
                ? HistoryHash.hash(main, sub, into)
                : into.buffer().getLong(into.slice.offset() - HEADER, LITTLE_ENDIAN);
    }
}
