package io.stele.protocol;

import io.stele.protocol.codec.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The request flag that asks for the latency of each stage. It is the same bit in all requests that have it. */
public final class TimingsFlag {
    private static final int BIT = 1 << 7;

    private TimingsFlag() {}

    /** Whether the request that begins at {@code offset} asks for timings. */
    public static boolean isSet(DirectBuffer buffer, int offset) {
        int flags = MessageTable.timingsOffset(RequestFrame.templateId(buffer, offset));
        return flags >= 0 && (buffer.getByte(offset + MessageHeaderDecoder.ENCODED_LENGTH + flags) & BIT) != 0;
    }

    /** Sets the flag in an encoded request. Returns false if the request type has no such flag. */
    public static boolean set(MutableDirectBuffer buffer, int offset) {
        int flags = MessageTable.timingsOffset(RequestFrame.templateId(buffer, offset));
        if (flags < 0) {
            return false;
        }
        int at = offset + MessageHeaderDecoder.ENCODED_LENGTH + flags;
        buffer.putByte(at, (byte) (buffer.getByte(at) | BIT));
        return true;
    }
}
