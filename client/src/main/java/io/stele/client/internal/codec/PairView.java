package io.stele.client.internal.codec;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import io.stele.client.KeyValueHandler.KeyValueView;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.value.Values;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import org.agrona.DirectBuffer;

/** Reads the pair of a {@code KeyValue} or {@code WatchEvent} message in place. */
public final class PairView implements KeyValueView {
    private static final int LENGTH_LENGTH = KeyValueDecoder.keyHeaderLength();

    private final KeyValueDecoder pair = new KeyValueDecoder();

    /** The bytes at the start of each key that belong to a namespace, and are hidden. */
    private final int prefixLength;

    private DirectBuffer buffer;
    private int keyOffset;
    private int keyLength;
    private int valueOffset;
    private int valueLength;
    private long createRevision;
    private long modRevision;
    private long version;
    private long lease;

    public PairView(int prefixLength) {
        this.prefixLength = prefixLength;
    }

    /** Moves to the next message, which must be a pair. */
    @Initializer
    public PairView next(MessageSequence messages) {
        messages.next(KeyValueDecoder.TEMPLATE_ID);
        messages.decode(pair);
        buffer = messages.buffer();
        createRevision = pair.createRevision();
        modRevision = pair.modRevision();
        version = pair.version();
        lease = pair.lease();
        keyOffset = pair.limit() + LENGTH_LENGTH + prefixLength;
        keyLength = pair.skipKey() - prefixLength;
        valueOffset = pair.limit() + LENGTH_LENGTH;
        valueLength = pair.valueLength();
        return this;
    }

    /** Moves to the next message, which must be the previous pair of this event. The two have the same key. */
    void nextPrevious(MessageSequence messages, PairView event) {
        next(messages);
        keyOffset = event.keyOffset;
        keyLength = event.keyLength;
    }

    @Initializer
    PairView wrap(WatchEventDecoder event) {
        buffer = event.buffer();
        createRevision = event.createRevision();
        modRevision = event.modRevision();
        version = event.version();
        lease = event.lease();
        keyOffset = event.limit() + LENGTH_LENGTH + prefixLength;
        keyLength = event.skipKey() - prefixLength;
        valueOffset = event.limit() + LENGTH_LENGTH;
        valueLength = event.valueLength();
        return this;
    }

    @Override
    public DirectBuffer buffer() {
        return buffer;
    }

    @Override
    public int keyOffset() {
        return keyOffset;
    }

    @Override
    public int keyLength() {
        return keyLength;
    }

    @Override
    public int valueLength() {
        return valueLength;
    }

    @Override
    public long createRevision() {
        return createRevision;
    }

    @Override
    public long modRevision() {
        return modRevision;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public long lease() {
        return lease;
    }

    @Override
    public int valueOffset() {
        return valueOffset;
    }

    @Override
    public KeyValue copy() {
        return copy(bytes(keyOffset, keyLength));
    }

    KeyValue copy(Bytes key) {
        return new KeyValue(key, bytes(valueOffset(), valueLength), createRevision, modRevision, version, lease);
    }

    private Bytes bytes(int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return Values.wrap(bytes);
    }
}
