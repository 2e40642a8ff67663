package io.stele.machine.index;

import io.stele.machine.record.Bytes;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/** Moves forward through the entries of one term, as key suffixes. Valid until the page store changes. */
final class TermCursor {
    private final Cursor cursor;
    private final UnsafeBuffer seekKey;
    private final Slice suffix = new Slice();
    private int id;
    private long term;
    private Index index;
    /** Markers are stored under whole keys. */
    private int storedPrefixLength;

    private boolean isOn;

    /** {@code seekKey} is scratch space that cursors may share. */
    TermCursor(Cursor cursor, UnsafeBuffer seekKey) {
        this.cursor = cursor;
        this.seekKey = seekKey;
    }

    boolean openPostings(Index of, long ofTerm, Slice from) {
        return open(of, of.id, ofTerm, 0, from);
    }

    boolean openMarkers(Index of, Slice from) {
        return open(of, IndexDescriptor.CATALOG_ID, IndexDescriptor.MARKERS, of.prefixLength(), from);
    }

    void close() {
        isOn = false;
    }

    private boolean open(Index of, int ofId, long ofTerm, int prefixLength, Slice from) {
        index = of;
        id = ofId;
        term = ofTerm;
        storedPrefixLength = prefixLength;
        return seek(from);
    }

    /** Moves to the first suffix at or after the target; false if there is none. */
    boolean advanceTo(Slice target) {
        // The next entry is usually the target, and costs much less than a descent.
        if (isOn && compare(suffix, target) < 0 && take(cursor.next()) && compare(suffix, target) < 0) {
            seek(target);
        }
        return isOn;
    }

    /** Null at the end. */
    Slice suffix() {
        return isOn ? suffix : null;
    }

    boolean isAt(Slice target) {
        return isOn && compare(suffix, target) == 0;
    }

    Slice value() {
        return cursor.value();
    }

    static int compare(Slice one, Slice other) {
        return Bytes.compare(one.buffer(), one.offset(), one.length(), other.buffer(), other.offset(), other.length());
    }

    private boolean seek(Slice target) {
        int length = IndexDescriptor.encodeKey(seekKey, id, term, index.prefix, 0, storedPrefixLength);
        seekKey.putBytes(length, target.buffer(), target.offset(), target.length());
        return take(cursor.seek(seekKey, 0, length + target.length()));
    }

    private boolean take(boolean isOnEntry) {
        isOn = false;
        if (isOnEntry) {
            Slice key = cursor.key();
            int at = key.offset() + IndexDescriptor.HEADER_LENGTH;
            int length = key.length() - IndexDescriptor.HEADER_LENGTH;
            isOn = IndexDescriptor.id(key) == id
                    && IndexDescriptor.term(key) == term
                    && (storedPrefixLength == 0 || index.contains(key.buffer(), at, length));
            if (isOn) {
                suffix.wrap(key.buffer(), at + storedPrefixLength, length - storedPrefixLength);
            }
        }
        return isOn;
    }
}
