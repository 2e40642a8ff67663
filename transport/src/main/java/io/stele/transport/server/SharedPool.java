package io.stele.transport.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The {@link SharedBytes} of a link, by key, and their memory budget. Each counts once, however many connections hold
 * it. Those that no connection holds stay for later connections, in up to half of the budget.
 *
 * <p>Used by the node thread, except where a method says otherwise.
 */
public final class SharedPool {
    private final long bytesMax;
    private final IntFunction<ByteBuf> allocator;
    private final Runnable wakeup;
    private final Long2ObjectHashMap<SharedBytes> byKey = new Long2ObjectHashMap<>();
    private final ArrayDeque<SharedBytes> oldestFirst = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    /** False if no entry has become idle since the last search for one. */
    private final AtomicBoolean mayHaveIdle = new AtomicBoolean();

    private volatile boolean isExhausted;

    public SharedPool(long bytesMax, IntFunction<ByteBuf> allocator, Runnable wakeup) {
        this.bytesMax = bytesMax;
        this.allocator = allocator;
        this.wakeup = wakeup;
    }

    /** A pool that needs no closing, for a link without sockets. */
    public static SharedPool onHeap(long bytesMax) {
        return new SharedPool(bytesMax, length -> Unpooled.wrappedBuffer(new byte[length]), () -> {});
    }

    /** The newest entry with this key, or null. It is valid until the next call of another method. */
    public SharedBytes find(long key) {
        return byKey.isEmpty() ? null : byKey.get(key);
    }

    /** Whether an entry of any length may be added. If not, the node is woken when a connection releases one. */
    public boolean hasCapacity() {
        if (bytes.get() >= bytesMax / 2) {
            isExhausted = true; // set first, so that a release during the check is not missed
            evictIdle();
        }
        boolean hasCapacity = bytes.get() < bytesMax;
        if (hasCapacity && isExhausted) {
            isExhausted = false;
        }
        return hasCapacity;
    }

    /** Copies the bytes into a new entry. Call {@link #hasCapacity} first. */
    public SharedBytes add(long key, long[] contents, DirectBuffer source, int offset, int length) {
        SharedBytes entry = new SharedBytes(this, key, contents, allocator.apply(length), source, offset);
        byKey.put(key, entry);
        oldestFirst.add(entry);
        mayHaveIdle.set(true);
        return entry;
    }

    /** Forgets all entries. Each is freed once its connections have released it. */
    public void clear() {
        if (isExhausted) {
            isExhausted = false;
        }
        while (!oldestFirst.isEmpty()) {
            evict(oldestFirst.poll());
        }
    }

    /** The memory of all entries, including forgotten ones that are still held. Thread-safe. */
    public long bytes() {
        return bytes.get();
    }

    /** Whether the node waits for connections to release entries. Thread-safe. */
    public boolean isExhausted() {
        return isExhausted && bytes.get() >= bytesMax;
    }

    private void evictIdle() {
        if (!mayHaveIdle.getAndSet(false)) {
            return;
        }
        for (int remaining = oldestFirst.size(); remaining > 0; remaining--) {
            if (bytes.get() < bytesMax / 2) {
                mayHaveIdle.set(true);
                return;
            }
            SharedBytes entry = oldestFirst.poll();
            if (entry.isIdle()) {
                evict(entry);
            } else {
                oldestFirst.add(entry);
            }
        }
    }

    private void evict(SharedBytes entry) {
        byKey.remove(entry.key, entry);
        entry.release();
    }

    // ---- called by the entries, on any thread

    void charge(long length) {
        bytes.addAndGet(length);
    }

    void onReleased() {
        mayHaveIdle.set(true);
        if (isExhausted) {
            wakeup.run();
        }
    }
}
