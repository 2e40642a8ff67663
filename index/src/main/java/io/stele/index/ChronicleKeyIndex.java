package io.stele.index;

import io.stele.index.ChronicleMapFactory.Layout;
import java.util.concurrent.CompletableFuture;
import net.openhft.chronicle.map.ChronicleMap;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The key index in a Chronicle Map, off the heap and within a memory budget. Never persisted.
 *
 * <p>A map has a fixed size. The index changes size by freeing its map and starting with an empty one, which reads
 * fill again. It does so when the map is full and the budget allows a larger one, when deletes have removed most of
 * its keys, and when the largest map is full and has missed so often that other keys are probably in demand. There is
 * never more than one map.
 *
 * <p>A small store gets no map. If a map cannot be built, the index says so once and stays empty.
 *
 * <p>The first map holds 131,072 keys and each later one four times as many. Lookups are bound by memory latency, so an
 * oversized, sparse map is slower.
 */
public final class ChronicleKeyIndex implements KeyIndex {
    /** Misses per entry after which a full map starts over. Bounds the share of misses that pay for an insertion. */
    private static final int MISSES_PER_ENTRY_MAX = 8;

    private final IndexContext context;
    private final KeyRef keyRef = new KeyRef();
    private final ChronicleMarshalling.RecordPlace place = new ChronicleMarshalling.RecordPlace();
    private final UnsafeBuffer keyScratch =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(IndexContext.KEY_LENGTH_MAX, 64));

    /** Null before the first map, while the next one is built, and after the index has closed or failed. */
    private ChronicleMap<KeyRef, KeyRecord> map;

    /** The next map, or null. Completes with null if it cannot be built. */
    private CompletableFuture<Layout> next;

    private boolean hasEnded;
    /** Whether the budget cut the map short of the requested capacity. */
    private boolean isLargest;

    private long requestedCapacity;
    private long capacity;
    private long count;
    private long countMax;
    private long keyBytes;
    private long refusedCount;

    public ChronicleKeyIndex(IndexContext context) {
        this.context = context.conclude();
        if (!context.buildInBackground()) {
            startOver(context.firstCapacity());
        }
    }

    @Override
    public boolean get(DirectBuffer key, int offset, int length, KeyRecord into) {
        return count > 0 && length <= context.keyLengthMax() && map.getUsing(refer(key, offset, length), into) != null;
    }

    @Override
    public boolean wantsOffers(long storeKeyCount) {
        return map != null || next != null || storeKeyCount >= context.keysBeforeBuild();
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, KeyRecord record) {
        if (length > context.keyLengthMax() || (map == null && !pollMap())) {
            return;
        }
        if (count < capacity && tryInsert(key, offset, length, record)) {
            return;
        }
        capacity = count; // with long keys a segment fills early
        if (!isLargest) {
            startOver(requestedCapacity * context.growthFactor());
        } else if (++refusedCount > MISSES_PER_ENTRY_MAX * Math.max(countMax, context.readsBeforeBuild())) {
            startOver(requestedCapacity);
        }
    }

    @Override
    public void update(DirectBuffer key, int offset, int length, KeyRecord record) {
        if (get(key, offset, length, place)) {
            // Writes in place, at half the cost of the map's put: no other thread needs its locks.
            ChronicleMarshalling.write(record, place.address);
        }
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        if (!get(key, offset, length, place)) {
            return;
        }
        map.remove(keyRef);
        count--;
        keyBytes -= length;
        if (count < countMax / context.growthFactor() && requestedCapacity > context.firstCapacity()) {
            startOver(context.firstCapacity());
        }
    }

    @Override
    public long entryCount() {
        return map == null ? 0 : map.longSize();
    }

    @Override
    public long offHeapBytes() {
        return map == null ? 0 : map.offHeapMemoryUsed();
    }

    @Override
    public void close() {
        if (next != null) {
            adopt(next.join());
        }
        hasEnded = true;
        count = 0;
        if (map != null) {
            map.close();
            map = null;
        }
    }

    private boolean tryInsert(DirectBuffer key, int offset, int length, KeyRecord record) {
        try {
            map.put(refer(key, offset, length), record);
        } catch (IllegalStateException | IllegalArgumentException e) {
            return false; // Chronicle throws this when the key's segment is full; the map is unchanged
        }
        count++;
        countMax = Math.max(countMax, count);
        keyBytes += length;
        return true;
    }

    /** While there is no map: adopts the next one if it is built, or starts the first build after enough reads. */
    private boolean pollMap() {
        if (next == null) {
            if (!hasEnded && ++refusedCount >= context.readsBeforeBuild()) {
                startOver(context.firstCapacity());
            }
        } else if (next.isDone()) {
            adopt(next.join());
        }
        return map != null;
    }

    private void startOver(long entries) {
        ChronicleMap<KeyRef, KeyRecord> old = map;
        int averageKeyLength = count == 0 ? context.averageKeyLength() : (int) (keyBytes / count) + 1;
        map = null;
        requestedCapacity = entries;
        count = 0;
        countMax = 0;
        keyBytes = 0;
        refusedCount = 0;
        if (context.buildInBackground()) {
            next = CompletableFuture.supplyAsync(() -> replace(old, entries, averageKeyLength), task -> {
                Thread thread = new Thread(task, "stele-index-layout");
                thread.setDaemon(true);
                try {
                    thread.start();
                } catch (OutOfMemoryError e) { // the host's thread limit: slow is better than stopping
                    task.run();
                }
            });
        } else {
            adopt(replace(old, entries, averageKeyLength));
        }
    }

    private Layout replace(ChronicleMap<KeyRef, KeyRecord> old, long entries, int averageKeyLength) {
        try {
            if (old != null) {
                old.close();
            }
            return ChronicleMapFactory.create(entries, averageKeyLength, context.bytesMax());
        } catch (RuntimeException | Error e) { // Chronicle reports some failures as an AssertionError
            context.notices()
                    .accept("key index disabled: cannot allocate a map for " + entries + " keys (" + e
                            + "); single-key reads use the B+tree and are slower");
            return null;
        }
    }

    private void adopt(Layout layout) {
        next = null;
        hasEnded = layout == null;
        if (layout != null) {
            map = layout.map();
            capacity = layout.capacity();
            isLargest = capacity < requestedCapacity;
        }
    }

    private KeyRef refer(DirectBuffer key, int offset, int length) {
        if (key.byteArray() == null) {
            return keyRef.set(key.addressOffset() + offset, length);
        }
        key.getBytes(offset, keyScratch, 0, length);
        return keyRef.set(keyScratch.addressOffset(), length);
    }
}
