package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.SharedBytes;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/**
 * Carries filled buffers from the node to one network thread: a single-producer, single-consumer ring of connection and
 * buffer pairs.
 */
final class ReplyQueue {
    private final Recipient[] connections;
    private final ByteBuf[] buffers;
    private final SharedBytes[] tails;
    private final LentValues[] lent;
    private final LentFrames lentFrames = new LentFrames();
    private final int mask;
    /** Next to write; advanced by the writer after the pair is in place. */
    private final AtomicLong tail = new AtomicLong();
    /** Next to read; advanced by the reader after it took the pair out. */
    private final AtomicLong head = new AtomicLong();

    private long drainedPacedBytes;

    ReplyQueue(int capacity) {
        assert BitUtil.isPowerOfTwo(capacity);
        connections = new Recipient[capacity];
        buffers = new ByteBuf[capacity];
        tails = new SharedBytes[capacity];
        lent = new LentValues[capacity];
        mask = capacity - 1;
    }

    boolean hasCapacity(int count) {
        return tail.get() + count - head.get() <= buffers.length;
    }

    /** The buffer's last frame continues in {@code shared}, unless that is null. */
    boolean offer(Recipient connection, ByteBuf buffer, SharedBytes shared) {
        long position = tail.get();
        if (position - head.get() > mask) {
            return false;
        }
        connections[(int) position & mask] = connection;
        buffers[(int) position & mask] = buffer;
        tails[(int) position & mask] = shared;
        tail.lazySet(position + 1);
        return true;
    }

    /** Adds a frame from {@link LentFrames#pack}. The caller has checked the capacity. */
    void addLent(Recipient connection, ByteBuf buffer, LentValues values) {
        lent[(int) tail.get() & mask] = values;
        boolean isOffered = offer(connection, buffer, null);
        assert isOffered;
    }

    /** Passes each queued buffer to its connection, on the network thread. */
    void drain() {
        long end = tail.get();
        for (long position = head.get(); position < end; position++) {
            int index = (int) position & mask;
            Recipient connection = connections[index];
            ByteBuf buffer = buffers[index];
            SharedBytes shared = tails[index];
            LentValues values = lent[index];
            lent[index] = null;
            tails[index] = null;
            connections[index] = null;
            buffers[index] = null;
            head.lazySet(position + 1);
            drainedPacedBytes += NetworkLoop.pacedLength(shared);
            if (values == null) {
                pass(connection, buffer, shared);
            } else {
                passLent(connection, buffer, values);
            }
        }
    }

    private void passLent(Recipient connection, ByteBuf packed, LentValues values) {
        int framed = LentFrames.framedLength(packed);
        ByteBuf frame = null;
        try (values) {
            frame = lentFrames.unpack(packed, values);
        } finally {
            packed.release();
            if (frame == null) {
                connection.egress().isBroken = true;
                connection.loop().flushed(connection.egress(), framed + Egress.BUFFER_COST);
                connection.goodbye(GoodbyeReason.CLOSING, LentValues.FAILURE);
            }
        }
        if (frame != null) {
            pass(connection, frame, null);
        }
    }

    private static void pass(Recipient connection, ByteBuf buffer, SharedBytes shared) {
        Egress egress = connection.egress();
        if (!egress.isBroken) {
            connection.write(buffer, shared);
            return;
        }
        connection.loop().flushed(egress, buffer.readableBytes() + Egress.BUFFER_COST);
        buffer.release();
        if (shared != null) {
            connection.loop().flushed(egress, shared);
        }
    }

    /** The total {@link NetworkLoop#pacedLength} of what was drained, for the network thread. */
    long drainedPacedBytes() {
        return drainedPacedBytes;
    }

    /** Frees the remaining buffers, after the consumer has stopped. */
    void release() {
        long end = tail.get();
        for (long position = head.get(); position < end; position++) {
            buffers[(int) position & mask].release();
            CloseHelper.close(lent[(int) position & mask]);
            if (tails[(int) position & mask] != null) {
                tails[(int) position & mask].release();
            }
        }
        head.set(end);
        lentFrames.release();
    }
}
