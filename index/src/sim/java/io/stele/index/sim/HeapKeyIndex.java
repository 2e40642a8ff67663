package io.stele.index.sim;

import io.stele.index.KeyIndex;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The key index on the heap, for the simulator and for tests: it holds every key offered, deterministically. */
public final class HeapKeyIndex implements KeyIndex {
    private final Map<byte[], byte[]> entries = new ConcurrentSkipListMap<>(Arrays::compare);
    private final int keyLengthMax;
    private Runnable hook;

    public HeapKeyIndex() {
        this(KEY_LENGTH_MAX);
    }

    /** An index that holds no longer keys. */
    public HeapKeyIndex(int keyLengthMax) {
        this.keyLengthMax = keyLengthMax;
    }

    /**
     * Sets what runs before and after every lookup and change, in place of another thread. The hook's own lookups and
     * changes do not run it again. An index with a hook is for one thread.
     */
    public HeapKeyIndex hook(Runnable value) {
        hook = value;
        return this;
    }

    @Override
    public Reader newReader() {
        return this::get;
    }

    private int get(DirectBuffer key, int offset, int length, MutableDirectBuffer into) {
        runHook();
        byte[] entry = entries.get(copy(key, offset, length));
        runHook();
        if (entry == null) {
            return MISS;
        }
        into.putBytes(0, entry);
        return entry.length;
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
        if (length <= keyLengthMax) {
            change(() -> entries.put(copy(key, offset, length), copy(entry.get())));
        }
    }

    @Override
    public void update(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
        change(() -> entries.computeIfPresent(copy(key, offset, length), (held, old) -> copy(entry.get())));
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        change(() -> entries.remove(copy(key, offset, length)));
    }

    /** The visitor gets the entries themselves, so a test can damage them. */
    @Override
    public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
        entries.forEach((key, entry) -> visitor.accept(new UnsafeBuffer(key), new UnsafeBuffer(entry)));
    }

    @Override
    public void close() {
        change(entries::clear);
    }

    private void change(Runnable change) {
        runHook();
        change.run();
        runHook();
    }

    private void runHook() {
        Runnable running = hook;
        if (running != null) {
            hook = null;
            try {
                running.run();
            } finally {
                hook = running;
            }
        }
    }

    private static byte[] copy(DirectBuffer whole) {
        return copy(whole, 0, whole.capacity());
    }

    private static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
