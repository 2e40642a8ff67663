package io.stele.transport.server.connection;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.SendResult;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.socket.FrameDescriptor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The node's end of one connection. It passes reply frames to the network thread in three ways:
 *
 * <ul>
 *   <li>The plain frames of a duty cycle are copied into one pooled off-heap buffer, which is handed over as it is. So
 *       a reply is copied once, and a batch costs one write.
 *   <li>A frame that ends in {@link SharedBytes}, such as watch events, is the last one of its buffer. The shared bytes
 *       follow that buffer without a copy.
 *   <li>A frame with {@link LentValues} has a buffer of its own. The network thread copies its values from the store.
 * </ul>
 *
 * <p>The node thread owns this object. The network thread uses only {@link #flushed}, {@link #takeRefused}, {@link
 * #replyCount} and {@link #isBroken}.
 */
final class Egress {
    /**
     * The overhead charged for each buffer. It dominates for a single short reply, and a client that reads nothing can
     * accumulate thousands of those.
     */
    static final int BUFFER_COST = 512;

    private static final int BUFFER_LENGTH_MIN = 256;
    private static final int BUFFER_LENGTH_MAX = 64 * 1024;

    private final Recipient connection;
    private final ByteBufAllocator allocator;
    private final AtomicLong replies = new AtomicLong();
    /** Written by the network thread. */
    private final AtomicLong flushedBytes = new AtomicLong();
    /** Set by the node thread, cleared by the network thread. */
    private final AtomicBoolean isRefused = new AtomicBoolean();

    private ByteBuf out;
    private long acceptedBytes;
    private int lastLength = BUFFER_LENGTH_MIN;
    private boolean isDirty;
    /** Whether a frame was lost, so that no later one may be sent. */
    boolean isBroken;

    Egress(Recipient connection, ByteBufAllocator allocator) {
        this.connection = connection;
        this.allocator = allocator;
    }

    /** The total of all bytes accepted, including the buffers' overhead. */
    long acceptedBytes() {
        return acceptedBytes;
    }

    long queuedBytes() {
        return acceptedBytes - flushedBytes.get();
    }

    /** The number of requests whose last reply frame was accepted. */
    long replyCount() {
        return replies.get();
    }

    void flushed(int length) {
        flushedBytes.lazySet(flushedBytes.get() + length);
    }

    /** Records that the node wants a wake-up when there is capacity. */
    void refuse() {
        isRefused.set(true);
    }

    boolean takeRefused() {
        return isRefused.get() && isRefused.getAndSet(false);
    }

    /** Appends one frame, which continues in {@code tail} unless that is null. The caller has checked the limits. */
    int append(DirectBuffer reply, int offset, int length, SharedBytes tail, UnsafeBuffer view) {
        ReplyQueue replyQueue = connection.loop().replyQueue();
        if (tail != null && !replyQueue.hasCapacity(2)) { // the current buffer may be full, and need a second one
            return SendResult.BACK_PRESSURED;
        }
        int framed = FrameDescriptor.LENGTH_LENGTH + length;
        int tailLength = tail == null ? 0 : tail.length();
        ByteBuf target = out;
        if (target != null && target.writableBytes() < framed) {
            int grown = BitUtil.findNextPositivePowerOfTwo(target.writerIndex() + framed);
            if (grown <= BUFFER_LENGTH_MAX) {
                target.capacity(grown);
            } else if (replyQueue.offer(connection, target, null)) {
                out = null; // the network thread owns it now, even if the next allocation fails
                target = null;
            } else {
                return SendResult.BACK_PRESSURED;
            }
        }
        if (target == null) {
            target = allocator.directBuffer(tail == null ? Math.max(framed, lastLength) : framed);
            acceptedBytes += BUFFER_COST;
        }
        out = target;
        int position = target.writerIndex();
        view.wrap(target.memoryAddress() + position, framed);
        view.putInt(0, length + tailLength, LITTLE_ENDIAN);
        view.putBytes(FrameDescriptor.LENGTH_LENGTH, reply, offset, length);
        target.writerIndex(position + framed);
        acceptedBytes += framed + tailLength;
        if (tail != null) {
            out = null;
            connection.loop().onShared(tail);
            boolean isOffered = replyQueue.offer(connection, target, tail.retain());
            assert isOffered;
        }
        countReply(reply, offset);
        return SendResult.QUEUED;
    }

    /** Hands over a frame whose values the network thread fills in. Returns false if the reply queue is full. */
    boolean appendLent(DirectBuffer reply, int length, LentValues values, UnsafeBuffer view) {
        ReplyQueue replyQueue = connection.loop().replyQueue();
        if (!replyQueue.hasCapacity(2) || (out != null && !replyQueue.offer(connection, out, null))) {
            return false;
        }
        out = null;
        int framed = FrameDescriptor.LENGTH_LENGTH + length;
        ByteBuf target = LentFrames.pack(reply, length, values, allocator, view);
        acceptedBytes += BUFFER_COST + framed;
        countReply(reply, 0);
        replyQueue.addLent(connection, target, values);
        return true;
    }

    private void countReply(DirectBuffer reply, int offset) {
        if (!ReplySplitter.isPartial(reply, offset)) {
            replies.lazySet(replies.get() + 1);
        }
    }

    /** True when this is the first frame since the last {@link #handOver}. */
    boolean markDirty() {
        boolean first = !isDirty;
        isDirty = true;
        return first;
    }

    /** Hands the buffered frames to the network thread. Returns false if the reply queue is full. */
    boolean handOver() {
        if (out != null) {
            int length = out.readableBytes();
            if (!connection.loop().replyQueue().offer(connection, out, null)) {
                return false;
            }
            lastLength = Math.min(
                    BUFFER_LENGTH_MAX, BitUtil.findNextPositivePowerOfTwo(Math.max(BUFFER_LENGTH_MIN, length)));
            out = null;
        }
        isDirty = false;
        return true;
    }

    void release() {
        if (out != null) {
            out.release();
            out = null;
        }
    }
}
