package io.stele.index;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A value of the map. Chronicle calls {@link #wrap} while it holds the segment's lock, so a lookup copies there.
 *
 * <pre>
 *   0      1     9
 *   +------+-----+-------------------+
 *   | used | tag | the owner's entry |
 *   +------+-----+-------------------+
 *   used: 1 if the key has been read since the last sweep
 * </pre>
 */
final class MapValue extends Span {
    private static final int TAG = 1;
    private static final int ENTRY = TAG + Long.BYTES;
    static final int LENGTH_MAX = ENTRY + KeyIndex.ENTRY_LENGTH_MAX;

    private MutableDirectBuffer target;
    private boolean isUsed;
    private long tag;

    /** Has every later {@link #wrap} copy the entry. */
    MapValue copyingTo(MutableDirectBuffer buffer) {
        target = buffer;
        return this;
    }

    @Override
    void wrap(long newAddress, int newLength) {
        super.wrap(newAddress, newLength);
        isUsed = UnsafeApi.getByte(address) != 0;
        tag = UnsafeApi.getLong(address + TAG);
        if (target != null) {
            target.boundsCheck(0, entryLength());
            UnsafeApi.copyMemory(null, address + ENTRY, target.byteArray(), target.addressOffset(), entryLength());
        }
    }

    /** Builds a value in a buffer outside the heap. */
    MapValue encode(UnsafeBuffer scratch, DirectBuffer entry, boolean used, long newTag) {
        scratch.putByte(0, (byte) (used ? 1 : 0));
        scratch.putLong(TAG, newTag);
        scratch.putBytes(ENTRY, entry, 0, entry.capacity());
        wrap(scratch.addressOffset(), ENTRY + entry.capacity());
        return this;
    }

    int entryLength() {
        return length - ENTRY;
    }

    /** Only under the segment's lock. */
    DirectBuffer entry() {
        return new UnsafeBuffer(address + ENTRY, entryLength());
    }

    /** Whether the value has the tag that {@link EntryTags#find} returned. */
    boolean has(long currentTag) {
        return tag == currentTag && tag != EntryTags.NONE;
    }

    boolean isUsed() {
        return isUsed;
    }

    /** Only under the segment's write lock. */
    void markUsed(boolean used) {
        UnsafeApi.putByte(address, (byte) (used ? 1 : 0));
    }
}
