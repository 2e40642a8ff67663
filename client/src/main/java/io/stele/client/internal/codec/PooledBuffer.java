package io.stele.client.internal.codec;

import io.stele.protocol.HeapBuffer;

/** A buffer that has a short array of its own, and borrows longer ones. */
public final class PooledBuffer {
    private static final int OWN_LENGTH = 512;

    private final ArrayPool pool;
    private final byte[] own = new byte[OWN_LENGTH];
    public final HeapBuffer bytes = new HeapBuffer(own);

    public PooledBuffer(ArrayPool pool) {
        this.pool = pool;
    }

    /** Makes space for {@code length} bytes after the first {@code limit}, which it keeps. */
    public void reserve(int limit, int length) {
        if (length > bytes.capacity() - limit) {
            move(limit, pool.take(Math.addExact(limit, length)));
        }
    }

    /** Gives back an array of which the first {@code limit} bytes, which it keeps, are less than half. */
    void trim(int limit) {
        if (bytes.capacity() > OWN_LENGTH && limit < bytes.capacity() / 2) {
            move(limit, limit <= OWN_LENGTH ? own : pool.take(limit));
        }
    }

    private void move(int limit, byte[] target) {
        bytes.getBytes(0, target, 0, limit);
        release();
        bytes.wrap(target);
    }

    public void release() {
        if (bytes.capacity() > OWN_LENGTH) {
            pool.give(bytes.byteArray());
            bytes.wrap(own);
        }
    }
}
