package io.stele.index.sim;

import io.stele.index.EntryTags;
import io.stele.index.KeyIndex;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The key index on the heap, for the simulator and for tests: a deterministic map under the real tags. */
public final class HeapKeyIndex implements KeyIndex {
    private static final int TAG_BYTES = 64 * 1024;

    private record Entry(long tag, UnsafeBuffer bytes) {}

    private final EntryTags tags = new EntryTags(new UnsafeBuffer(new byte[TAG_BYTES]));
    private final Map<byte[], Entry> entries = new ConcurrentSkipListMap<>(Arrays::compare);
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
        long tag = tags.find(EntryTags.hash(key, offset, length));
        Entry entry = entries.get(copy(key, offset, length));
        runHook();
        if (entry == null || entry.tag != tag) {
            return MISS;
        }
        into.putBytes(0, entry.bytes.byteArray());
        return entry.bytes.capacity();
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
        if (length <= keyLengthMax) {
            change(() -> {
                long tag = tags.issue(EntryTags.hash(key, offset, length));
                entries.put(copy(key, offset, length), new Entry(tag, new UnsafeBuffer(copy(entry.get()))));
            });
        }
    }

    @Override
    public void invalidate(DirectBuffer key, int offset, int length) {
        change(() -> tags.revoke(EntryTags.hash(key, offset, length)));
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        change(() -> {
            tags.revoke(EntryTags.hash(key, offset, length));
            entries.remove(copy(key, offset, length));
        });
    }

    /** The visitor gets the entries themselves, so a test can damage them. */
    @Override
    public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
        entries.forEach((bytes, entry) -> {
            UnsafeBuffer key = new UnsafeBuffer(bytes);
            if (entry.tag == tags.find(EntryTags.hash(key, 0, bytes.length))) {
                visitor.accept(key, entry.bytes);
            }
        });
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
