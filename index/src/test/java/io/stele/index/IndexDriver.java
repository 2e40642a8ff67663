package io.stele.index;

import java.util.function.Supplier;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One thread's use of an index, with numbered keys. An entry has its key's number, a version, and bytes of both. */
final class IndexDriver {
    static final int ENTRY_LENGTH_MIN = 12;

    private final KeyIndex index;
    private final KeyIndex.Reader reader;
    private final UnsafeBuffer offHeap = new UnsafeBuffer(BufferUtil.allocateDirectAligned(2048, 64));
    private final UnsafeBuffer onHeap = new UnsafeBuffer(new byte[2048]);
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX]);
    private final UnsafeBuffer entry = new UnsafeBuffer();

    @SuppressWarnings("UnnecessaryLambda") // a method reference would be allocated for each call
    private final Supplier<DirectBuffer> supplier = () -> entry;

    private int useCount;

    IndexDriver(KeyIndex index) {
        this.index = index;
        reader = index.newReader();
    }

    /** The version in the key's entry, which must be whole; or {@link KeyIndex#MISS}. */
    int get(int id) {
        int length = reader.get(key(id), 3, keyLength(id), bytes);
        if (length == KeyIndex.MISS) {
            return KeyIndex.MISS;
        }
        int version = bytes.getInt(4);
        boolean isWhole = bytes.getInt(0) == id && bytes.getInt(8) == length;
        for (int i = length - 1; i >= ENTRY_LENGTH_MIN; i -= 32) {
            isWhole &= bytes.getByte(i) == (byte) (id + version);
        }
        if (!isWhole) {
            throw new AssertionError("the entry of key " + id + " is torn, or another key's");
        }
        return version;
    }

    void offer(int id, int version, int length) {
        index.offer(key(id), 3, keyLength(id), entry(id, version, length));
    }

    void invalidate(int id) {
        index.announce(key(id), 3, keyLength(id));
        if (useCount % 20 == 0) {
            index.loadAnnounced();
        }
        index.invalidate(key(id), 3, keyLength(id));
    }

    void remove(int id) {
        index.remove(key(id), 3, keyLength(id));
    }

    /** Reads keys as the index's owner does, without letting time pass. Returns the hits. */
    int read(int from, int count, int length, long nowNs) {
        int hitCount = 0;
        for (int id = from; id < from + count; id++) {
            if (get(id) == KeyIndex.MISS) {
                offer(id, 0, length);
            } else {
                hitCount++;
            }
            index.doWork(nowNs);
        }
        return hitCount;
    }

    private Supplier<DirectBuffer> entry(int id, int version, int length) {
        bytes.setMemory(0, length, (byte) (id + version));
        bytes.putInt(0, id);
        bytes.putInt(4, version);
        bytes.putInt(8, length);
        entry.wrap(bytes, 0, length);
        return supplier;
    }

    private DirectBuffer key(int id) {
        UnsafeBuffer buffer = ++useCount % 3 == 0 ? onHeap : offHeap;
        buffer.putInt(3, id);
        return buffer;
    }

    private static int keyLength(int id) {
        return id % 500 == 0 ? KeyIndex.KEY_LENGTH_MAX : 4 + id % 61;
    }
}
