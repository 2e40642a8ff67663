package io.stele.transport.server;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The end of a frame that many connections get, such as a watch's events, and its encodings for other protocols. It is
 * immutable, and is freed when its {@link SharedPool} and the last connection have released it. Thread-safe.
 */
public final class SharedBytes {
    /** The heap that the objects take. */
    private static final int OVERHEAD = 256;

    final long key;

    private final Object identity = new Object();
    private final SharedPool pool;
    private final long[] contents;
    private final ByteBuf bytes;
    private final UnsafeBuffer view;
    private final AtomicInteger references = new AtomicInteger(1);
    private final Map<Object, ByteBuf> encodings = new HashMap<>();

    SharedBytes(SharedPool pool, long key, long[] contents, ByteBuf bytes, DirectBuffer source, int offset) {
        this.pool = pool;
        this.key = key;
        this.contents = contents;
        this.bytes = bytes;
        int length = bytes.readableBytes();
        view = bytes.hasArray()
                ? new UnsafeBuffer(bytes.array(), bytes.arrayOffset(), length)
                : new UnsafeBuffer(bytes.memoryAddress(), length);
        view.putBytes(0, source, offset, length);
        pool.charge(ownCost());
    }

    /** The bytes, from offset 0 to the buffer's capacity. */
    public DirectBuffer buffer() {
        return view;
    }

    public int length() {
        return view.capacity();
    }

    /** A key that identifies this instance, and does not keep it from being garbage collected. */
    public Object identity() {
        return identity;
    }

    /** The creator's description of what the bytes hold. Do not change it. */
    public long[] contents() {
        return contents;
    }

    /** The bytes in another protocol; only the first caller encodes them. The caller releases the result. */
    public synchronized ByteBuf encoding(Object protocol, Supplier<ByteBuf> encoder) {
        ByteBuf encoded = encodings.get(protocol);
        if (encoded == null) {
            encoded = encoder.get();
            encodings.put(protocol, encoded);
            pool.charge(encoded.capacity());
        }
        return encoded.retainedSlice();
    }

    /** A copy of the whole frame, for a receiver that needs it in one buffer. */
    public DirectBuffer joinedTo(DirectBuffer head, int offset, int headLength) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[headLength + length()]);
        frame.putBytes(0, head, offset, headLength);
        frame.putBytes(headLength, view, 0, length());
        return frame;
    }

    /** The caller releases the result. */
    public ByteBuf slice(int offset, int length) {
        return bytes.retainedSlice(offset, length);
    }

    /** Whether the pool holds the only reference. Valid only while the pool holds one. */
    boolean isIdle() {
        return references.get() == 1;
    }

    public SharedBytes retain() {
        references.incrementAndGet();
        return this;
    }

    public void release() {
        int remaining = references.decrementAndGet();
        assert remaining >= 0;
        if (remaining == 0) {
            free();
        }
        if (remaining <= 1) {
            pool.onReleased();
        }
    }

    private synchronized void free() {
        long cost = ownCost();
        for (ByteBuf encoded : encodings.values()) {
            cost += encoded.capacity();
            encoded.release();
        }
        bytes.release();
        pool.charge(-cost);
    }

    private long ownCost() {
        return OVERHEAD + (long) Long.BYTES * contents.length + length();
    }
}
