package io.stele.transport.server.connection;

import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.transport.server.LentValues;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The node packs a frame without its {@link LentValues}. Each network thread has an instance that copies them in. */
final class LentFrames {
    /** Enough for a slice, unless it ends with a very long value. */
    private static final int REUSED_CAPACITY = 256 * 1024;

    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    /** With a heap as small as a member's, Netty pools no buffer of a slice's length. */
    private ByteBuf reused;

    /** The length of the whole frame, and its bytes between the values. */
    static ByteBuf pack(
            DirectBuffer frame, int length, LentValues values, ByteBufAllocator allocator, UnsafeBuffer scratch) {
        int packedLength = LENGTH_LENGTH + length;
        for (int i = 0; i < values.count(); i++) {
            packedLength -= values.length(i);
        }
        ByteBuf packed = allocator.directBuffer(packedLength).writeIntLE(length).writerIndex(packedLength);
        scratch.wrap(packed.memoryAddress(), packedLength);
        int from = 0;
        int to = LENGTH_LENGTH;
        for (int i = 0; i < values.count(); i++) {
            scratch.putBytes(to, frame, from, values.offset(i) - from);
            to += values.offset(i) - from;
            from = values.offset(i) + values.length(i);
        }
        scratch.putBytes(to, frame, from, length - from);
        return packed;
    }

    static int framedLength(ByteBuf packed) {
        return LENGTH_LENGTH + packed.getIntLE(0);
    }

    /** The whole frame, which the caller releases; null if its values cannot be read. */
    ByteBuf unpack(ByteBuf packed, LentValues values) {
        ByteBuf frame = allocate(packed.alloc(), framedLength(packed));
        boolean isFilled = false;
        try {
            ByteBuffer bytes = frame.nioBuffer(); // the JDK's checksum cannot read a bare address
            UnsafeBuffer target = new UnsafeBuffer(bytes, bytes.position(), bytes.remaining());
            view.wrap(packed.memoryAddress(), packed.writerIndex());
            int from = 0;
            int to = 0;
            for (int i = 0; i < values.count(); i++) {
                int length = LENGTH_LENGTH + values.offset(i) - to;
                target.putBytes(to, view, from, length);
                from += length;
                to += length + values.length(i);
            }
            target.putBytes(to, view, from, view.capacity() - from);
            isFilled = values.copyTo(target, LENGTH_LENGTH);
            return isFilled ? frame : null;
        } finally {
            if (!isFilled) {
                frame.release();
            }
        }
    }

    private ByteBuf allocate(ByteBufAllocator allocator, int length) {
        if (reused == null) {
            reused = allocator.directBuffer(REUSED_CAPACITY, REUSED_CAPACITY);
        }
        return length <= REUSED_CAPACITY && reused.refCnt() == 1
                ? reused.retainedSlice(0, length)
                : allocator.directBuffer(length).writerIndex(length);
    }

    /** After the network thread has stopped. */
    void release() {
        if (reused != null) {
            reused.release();
            reused = null;
        }
    }
}
