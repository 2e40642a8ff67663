package io.stele.machine.kv;

import io.stele.machine.record.Bytes;
import io.stele.protocol.view.BytesView;
import org.agrona.DirectBuffer;

/**
 * A request's key range, as a view. An empty end means the single key; an end of one zero byte means all keys from the
 * key on. Otherwise the range is [key, end), which is empty unless the end is after the key.
 */
public final class KeyRange {
    private DirectBuffer buffer;
    private int keyOffset;
    private int keyLength;
    private int endOffset;
    private int endLength;

    public KeyRange wrap(
            DirectBuffer newBuffer, int newKeyOffset, int newKeyLength, int newEndOffset, int newEndLength) {
        buffer = newBuffer;
        keyOffset = newKeyOffset;
        keyLength = newKeyLength;
        endOffset = newEndOffset;
        endLength = newEndLength;
        return this;
    }

    /** For two fields of one message. */
    public KeyRange wrap(BytesView key, BytesView rangeEnd) {
        return wrap(key.buffer(), key.offset(), key.length(), rangeEnd.offset(), rangeEnd.length());
    }

    public boolean isSingleKey() {
        return endLength == 0;
    }

    public boolean isUnbounded() {
        return endLength == 1 && buffer.getByte(endOffset) == 0;
    }

    /** Whether a key at or after the start lies before the end. */
    public boolean isBeforeEnd(DirectBuffer key, int offset, int length) {
        if (isSingleKey()) {
            return Bytes.equal(key, offset, length, buffer, keyOffset, keyLength);
        }
        return isUnbounded() || Bytes.compare(key, offset, length, buffer, endOffset, endLength) < 0;
    }

    public boolean contains(DirectBuffer key, int offset, int length) {
        return Bytes.compare(key, offset, length, buffer, keyOffset, keyLength) >= 0
                && isBeforeEnd(key, offset, length);
    }

    /** Whether the end is at or before the key, so that no key can match. */
    public boolean isEmptyRange() {
        return !isSingleKey()
                && !isUnbounded()
                && Bytes.compare(buffer, endOffset, endLength, buffer, keyOffset, keyLength) <= 0;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int keyOffset() {
        return keyOffset;
    }

    public int keyLength() {
        return keyLength;
    }

    public int endOffset() {
        return endOffset;
    }

    public int endLength() {
        return endLength;
    }
}
