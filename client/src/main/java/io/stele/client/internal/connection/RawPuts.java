package io.stele.client.internal.connection;

import io.stele.client.ReplyHandler;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestEncoder;
import org.agrona.DirectBuffer;

/** Encodes the puts of a {@code RawClient} for one connection, without options and without allocating. */
public final class RawPuts {
    private static final int LENGTH_MAX = 64 * 1024;

    private final MemberConnection connection;

    /** The fixed fields stay zero. */
    private final HeapBuffer buffer = new HeapBuffer();

    private final PutRequestEncoder put = new PutRequestEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    RawPuts(MemberConnection connection) {
        this.connection = connection;
    }

    /** Returns a {@link io.stele.protocol.SendResult}. */
    public synchronized int send(
            DirectBuffer key,
            int keyOffset,
            int keyLength,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            ReplyHandler handler,
            long token) {
        int length = MessageHeaderEncoder.ENCODED_LENGTH
                + PutRequestEncoder.BLOCK_LENGTH
                + 2 * PutRequestEncoder.keyHeaderLength()
                + keyLength
                + valueLength;
        if (length > LENGTH_MAX) {
            throw new IllegalArgumentException("too long for a raw put: encode it and use send");
        }

        key.boundsCheck(keyOffset, keyLength);
        value.boundsCheck(valueOffset, valueLength);
        put.wrapAndApplyHeader(buffer, 0, header)
                .putKey(key, keyOffset, keyLength)
                .putValue(value, valueOffset, valueLength);
        return connection.sendValid(buffer, 0, length, true, handler, token);
    }
}
