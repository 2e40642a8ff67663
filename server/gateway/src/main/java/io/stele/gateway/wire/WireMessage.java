package io.stele.gateway.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An encoded message, in buffers that are released one by one as they are sent. It has one owner, which must send or
 * release it. Only a {@code GapFiller} can send one that has gaps, where values were cut from its frame.
 */
public final class WireMessage extends InputStream {
    private static final int HEAP_LENGTH_MAX = 16 * 1024;
    private static final int UNUSED_BYTES_MAX = 512;

    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>(2);
    private int remaining;
    private boolean isJson;

    /** The length of a cut value that follows the pieces, and what follows that; 0 and null if there is none. */
    private int gapLength;

    private WireMessage afterGap;

    WireMessage() {}

    /** Appends a buffer and takes ownership of it. */
    void add(ByteBuf piece) {
        if (piece.isReadable()) {
            pieces.add(piece);
            remaining += piece.readableBytes();
        } else {
            piece.release();
        }
    }

    /** Prepends a buffer and takes ownership of it. */
    void addFirst(ByteBuf piece) {
        pieces.addFirst(piece);
        remaining += piece.readableBytes();
    }

    /** Wraps this message as a field, numbered below 16, of a new one, which takes ownership of it. */
    public WireMessage nested(ByteBufAllocator allocator, int fieldNumber) {
        ByteBuf prefix = allocator.directBuffer(8);
        prefix.writeByte(fieldNumber << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        int rest = length();
        while (rest > 0x7F) {
            prefix.writeByte((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        prefix.writeByte(rest);
        addFirst(prefix);
        return this;
    }

    /** Encodes a protobuf message. A long one may wait for a slow client, and so stays off the heap. */
    public static WireMessage of(MessageLite message) {
        int length = message.getSerializedSize();
        if (length <= HEAP_LENGTH_MAX) {
            return new WireMessage().append(Unpooled.wrappedBuffer(message.toByteArray()));
        }
        ByteBuf bytes = ByteBufAllocator.DEFAULT.directBuffer(length);
        copy(message, bytes);
        return new WireMessage().append(bytes);
    }

    /** A message that is JSON text, and not protobuf. */
    public static WireMessage json(String text) {
        WireMessage wire = new WireMessage();
        wire.isJson = true;
        return wire.append(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
    }

    public boolean isJson() {
        return isJson;
    }

    WireMessage append(ByteBuf piece) {
        add(piece);
        return this;
    }

    /** Removes up to this many bytes. Short pieces are joined, and long ones sliced. The caller releases the result. */
    public ByteBuf take(int lengthMax) {
        int length = Math.min(lengthMax, remaining);
        if (length == 0 || pieces.peek().readableBytes() < length) {
            return takeCopy(length);
        }
        ByteBuf taken = pieces.peek().readRetainedSlice(length);
        onRead(length);
        return taken;
    }

    /** Removes all bytes, as one buffer with little unused capacity. The caller releases it. */
    public ByteBuf toBuffer() {
        if (pieces.size() != 1 || pieces.peek().writableBytes() > remaining / 8 + UNUSED_BYTES_MAX) {
            return takeCopy(remaining);
        }
        remaining = 0;
        return pieces.poll();
    }

    /** Removes a protobuf varint. */
    long readVarint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = pieces.element().readByte();
            onRead(1);
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Removes this many bytes. */
    byte[] readBytes(int length) {
        Objects.checkFromIndexSize(0, length, remaining);
        byte[] bytes = new byte[length];
        for (int filled = 0; filled < length; ) {
            filled += read(bytes, filled, length - filled);
        }
        return bytes;
    }

    private ByteBuf takeCopy(int length) {
        ByteBuf copy = ByteBufAllocator.DEFAULT.directBuffer(length, length);
        while (copy.isWritable()) {
            int count = Math.min(copy.writableBytes(), pieces.peek().readableBytes());
            copy.writeBytes(pieces.peek(), count);
            onRead(count);
        }
        return copy;
    }

    private void onRead(int count) {
        remaining -= count;
        if (!pieces.peek().isReadable()) {
            pieces.poll().release();
        }
    }

    /** Appends the other message's bytes and takes ownership of them. */
    public WireMessage append(WireMessage other) {
        other.pieces.forEach(this::add);
        other.pieces.clear();
        other.remaining = 0;
        return this;
    }

    /** The encoded length of a WireMessage or a protobuf message. */
    public static int lengthOf(Object message) {
        return message instanceof WireMessage wire ? wire.length() : ((MessageLite) message).getSerializedSize();
    }

    /** Releases an unsent response if it is a WireMessage. */
    public static void release(Object message) {
        if (message instanceof AutoCloseable resource) {
            CloseHelper.close(resource);
        }
    }

    /** Appends a response of either kind to {@code target}, which must have the capacity, and releases the response. */
    public static void copy(Object message, ByteBuf target) {
        if (message instanceof WireMessage wire) {
            wire.takePieces(piece -> {
                target.writeBytes(piece);
                piece.release();
            });
            return;
        }
        MessageLite protobuf = (MessageLite) message;
        int length = protobuf.getSerializedSize();
        CodedOutputStream output = CodedOutputStream.newInstance(target.nioBuffer(target.writerIndex(), length));
        try {
            protobuf.writeTo(output);
            output.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        target.writerIndex(target.writerIndex() + length);
    }

    /** Hands the pieces over in order, which leaves this message empty. */
    public void takePieces(Consumer<ByteBuf> owner) {
        assert afterGap == null : "a message is sent without its cut values";
        for (ByteBuf piece = pieces.poll(); piece != null; piece = pieces.poll()) {
            remaining -= piece.readableBytes();
            owner.accept(piece);
        }
    }

    /** Includes the gaps. */
    public int length() {
        return afterGap == null ? remaining : remaining + gapLength + afterGap.length();
    }

    /** The length of the first gap; 0 if there is none. */
    public int gapLength() {
        return gapLength;
    }

    /** Appends a gap, and returns the part of this message that follows it. */
    WireMessage addGap(int length) {
        gapLength = length;
        afterGap = new WireMessage();
        return afterGap;
    }

    /** Ends this message at its first gap. Returns what follows the gap, which the caller owns, or null. */
    public WireMessage splitAtGap() {
        WireMessage rest = afterGap;
        afterGap = null;
        gapLength = 0;
        return rest;
    }

    public static WireMessage copyOf(DirectBuffer bytes, int offset, int length) {
        ByteBuf copy = ByteBufAllocator.DEFAULT.directBuffer(length, length);
        new UnsafeBuffer(copy.memoryAddress(), length).putBytes(0, bytes, offset, length);
        return new WireMessage().append(copy.writerIndex(length));
    }

    @Override
    public int available() {
        return remaining;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) == 1 ? one[0] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (remaining == 0) {
            return -1;
        }
        ByteBuf piece = pieces.peek();
        int count = Math.min(length, piece.readableBytes());
        piece.readBytes(target, offset, count);
        onRead(count);
        return count;
    }

    @Override
    public void close() {
        CloseHelper.close(splitAtGap());
        pieces.forEach(ByteBuf::release);
        pieces.clear();
        remaining = 0;
    }
}
