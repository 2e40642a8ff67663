package io.stele.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.ReplyLengths;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes protobuf fields into a list of buffers, omitting default values as protobuf does. Call {@link #reserve}
 * before writing: the bytes that it reserves are contiguous.
 */
final class WireBuffer {
    private static final int PIECE_LENGTH_MIN = 512;
    private static final int PIECE_LENGTH_MAX = 256 * 1024;

    private final ByteBufAllocator allocator;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private WireMessage message = new WireMessage();

    /** The part of the message after its last gap. */
    private WireMessage last = message;

    private ByteBuf piece;
    private int pieceLength = PIECE_LENGTH_MIN;

    WireBuffer(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** The bytes written since the last {@link #take}. */
    int length() {
        return message.length() + (piece == null ? 0 : piece.readableBytes());
    }

    /** Takes what was written. The caller owns it. */
    WireMessage take() {
        if (piece != null) {
            last.add(piece);
            piece = null;
        }
        WireMessage done = message;
        message = new WireMessage();
        last = message;
        return done;
    }

    /** Hints at the length of the next {@link #take}, so that its buffers are not much larger than their content. */
    void expect(int length) {
        pieceLength = Math.min(PIECE_LENGTH_MAX, Math.max(PIECE_LENGTH_MIN, length));
    }

    void reserve(int length) {
        if (piece != null && piece.writableBytes() >= length) {
            return;
        }
        if (piece != null) {
            last.add(piece);
            pieceLength = Math.min(PIECE_LENGTH_MAX, 4 * pieceLength);
        }
        piece = allocator.directBuffer(Math.max(length, pieceLength));
    }

    /** Writes bytes that are encoded already. It reserves their space itself. */
    void raw(byte[] bytes) {
        reserve(bytes.length);
        piece.writeBytes(bytes);
    }

    void tag(int tag) {
        piece.writeByte(tag);
    }

    void bytes(int tag, DirectBuffer source, int offset, int length) {
        if (length == 0) {
            return;
        }
        piece.writeByte(tag);
        varint(length);
        int position = piece.writerIndex();
        view.wrap(piece.memoryAddress() + position, length);
        view.putBytes(0, source, offset, length);
        piece.writerIndex(position + length);
    }

    /** Begins a field whose bytes come later. What has been reserved ends here. */
    void gap(int tag, int length) {
        piece.writeByte(tag);
        varint(length);
        last.add(piece);
        piece = null;
        pieceLength = PIECE_LENGTH_MIN;
        last = last.addGap(length);
    }

    void field(int tag, long value) {
        if (value != 0) {
            piece.writeByte(tag);
            varint(value);
        }
    }

    void varint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            piece.writeByte((int) (rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        piece.writeByte((int) rest);
    }

    static int bytesLength(int length) {
        return length == 0 ? 0 : 1 + varintLength(length) + length;
    }

    static int fieldLength(long value) {
        return value == 0 ? 0 : 1 + varintLength(value);
    }

    static int varintLength(long value) {
        return ReplyLengths.varintLength(value);
    }
}
