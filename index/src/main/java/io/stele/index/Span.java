package io.stele.index;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Bytes outside the heap, by address: how keys and values pass to and from Chronicle Map without a copy. */
sealed class Span permits Span.Key, MapValue {
    long address;
    int length;

    /** Points at the bytes. Those of a map are valid only while their segment is locked. */
    void wrap(long newAddress, int newLength) {
        address = newAddress;
        length = newLength;
    }

    /** A caller's key, which is copied only if it is on the heap. */
    static final class Key extends Span {
        private final UnsafeBuffer scratch = new UnsafeBuffer(ByteBuffer.allocateDirect(KeyIndex.KEY_LENGTH_MAX));

        /** For {@link EntryTags}. */
        long hash;

        Key of(DirectBuffer key, int offset, int keyLength) {
            hash = EntryTags.hash(key, offset, keyLength);
            if (key.byteArray() == null) {
                wrap(key.addressOffset() + offset, keyLength);
            } else {
                scratch.putBytes(0, key, offset, keyLength);
                wrap(scratch.addressOffset(), keyLength);
            }
            return this;
        }
    }
}
