package io.stele.protocol.view;

import org.agrona.DirectBuffer;

/** A variable-length field, in the buffer of its message. Valid until its view is wrapped again. */
public final class BytesView {
    private DirectBuffer buffer;
    private int offset;
    private int length;

    /** Takes what a generated decoder knows after it has skipped the field: the field's length, and its own limit. */
    public BytesView wrapSkipped(DirectBuffer message, int skippedLength, int limit) {
        buffer = message;
        offset = limit - skippedLength;
        length = skippedLength;
        return this;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public byte[] copy() {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
