package io.stele.index;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ExternalMapQueryContext;
import net.openhft.chronicle.map.MapEntry;
import net.openhft.chronicle.map.MapSegmentContext;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One map of a fixed size. Any thread may call {@link #get}; the rest belongs to the index's owner.
 *
 * <p>An entry counts only while it has its key's tag in {@link EntryTags}. Eviction gives a second chance: a read marks
 * its entry as used, and a sweep clears the mark, or drops an entry that has none or is outdated.
 */
final class ChronicleTable implements AutoCloseable {
    /** A full segment is swept after this many refusals, which bounds the share of misses that pay for an eviction. */
    private static final int REFUSALS_MAX = ChronicleMapFactory.SEGMENT_ENTRIES;

    /** Far longer than a lookup. A reader that keeps a lock for longer has lost its core. */
    private static final long SPIN_NS = 20_000;

    private final ChronicleMap<Span, Span> map;
    private final UnsafeBuffer tagMemory;
    private final EntryTags tags;

    /** For each segment, the entries that it has refused since it became full; 0 if it is not full. */
    private final int[] refusals;

    private final UnsafeBuffer scratch = new UnsafeBuffer(ByteBuffer.allocateDirect(MapValue.LENGTH_MAX));
    private final MapValue encoded = new MapValue();
    private final MapValue held = new MapValue();
    private final Span heldKey = new Span();
    private final Span.Key visitedKey = new Span.Key();
    private final UnsafeBuffer keyBytes = new UnsafeBuffer();

    /** The keys of the segment that is being swept, each after its length. */
    private final MutableDirectBuffer sweptKeys = new ExpandableDirectByteBuffer();

    private int sweptLength;
    private long heldBytes;

    ChronicleTable(int segmentCount) {
        refusals = new int[segmentCount];
        map = ChronicleMapFactory.create(segmentCount);
        int tagBytes = segmentCount * ChronicleMapFactory.SEGMENT_TAG_BYTES;
        try { // like the map, outside the limit on direct buffers
            tagMemory = new UnsafeBuffer(UnsafeApi.allocateMemory(tagBytes), tagBytes);
        } catch (OutOfMemoryError e) {
            map.close();
            throw e;
        }
        tagMemory.setMemory(0, tagBytes, (byte) 0);
        tags = new EntryTags(tagMemory);
        loadClasses();
    }

    /** Passes one key through the map, because the first use would load a hundred classes on the node thread. */
    private void loadClasses() {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
        Span.Key key = new Span.Key().of(bytes, 0, 1);
        try {
            offer(key, () -> bytes);
            get(key, held, encoded);
            sweep(0);
            remove(key);
        } finally {
            Reference.reachabilityFence(key);
        }
    }

    int segmentCount() {
        return refusals.length;
    }

    /** The bytes of the keys and their values. */
    long heldBytes() {
        return heldBytes;
    }

    long offHeapBytes() {
        return map.offHeapMemoryUsed() + tagMemory.capacity();
    }

    /** Reads the key's value, if there is one, and marks it as used. {@code mark} is the calling thread's scratch. */
    boolean get(Span.Key key, MapValue into, MapValue mark) {
        long tag = tags.find(key.hash);
        if (tag == EntryTags.NONE || map.getUsing(key, into) == null || !into.has(tag)) {
            return false;
        }
        if (!into.isUsed()) {
            tryMarkUsed(key, mark);
        }
        return true;
    }

    /** A busy segment leaves the mark to the next read. */
    private void tryMarkUsed(Span key, MapValue mark) {
        try (ExternalMapQueryContext<Span, Span, ?> query = map.queryContext(key)) {
            MapEntry<Span, Span> entry = query.writeLock().tryLock() ? query.entry() : null;
            if (entry != null) {
                entry.value().getUsing(mark);
                mark.markUsed(true);
            }
        }
    }

    /** Returns false if the key's segment is full. The map then has no entry for the key. */
    boolean offer(Span.Key key, Supplier<DirectBuffer> entry) {
        tags.revoke(key.hash);
        int segment;
        try (ExternalMapQueryContext<Span, Span, ?> query = map.queryContext(key)) {
            lock(query.updateLock());
            segment = query.segmentIndex();
            boolean mayFit = removeIn(query) || refusals[segment] == 0;
            if (mayFit && tryInsert(query, key.hash, entry.get(), true)) {
                return true;
            }
        }
        if (++refusals[segment] >= REFUSALS_MAX) {
            sweep(segment);
        }
        return false;
    }

    void loadTags(long[] hashes, int count) {
        tags.load(hashes, count);
    }

    void invalidate(long hash) {
        tags.revoke(hash);
    }

    void remove(Span.Key key) {
        if (tags.find(key.hash) != EntryTags.NONE) {
            tags.revoke(key.hash);
            try (ExternalMapQueryContext<Span, Span, ?> query = map.queryContext(key)) {
                lock(query.writeLock());
                removeIn(query);
            }
        }
    }

    /** Drops the segment's unused and outdated entries, and clears the marks of the others. */
    void sweep(int segment) {
        refusals[segment] = 0;
        sweptLength = 0;
        visit(segment, this::listKey); // an iteration gives no access to the write lock
        for (int at = 0; at < sweptLength; at += Integer.BYTES + visitedKey.length) {
            age(visitedKey.of(sweptKeys, at + Integer.BYTES, sweptKeys.getInt(at)));
        }
    }

    private void listKey() {
        sweptKeys.putInt(sweptLength, heldKey.length);
        sweptKeys.putBytes(sweptLength + Integer.BYTES, keyBytes, 0, heldKey.length);
        sweptLength += Integer.BYTES + heldKey.length;
    }

    private void age(Span.Key key) {
        try (ExternalMapQueryContext<Span, Span, ?> query = map.queryContext(key)) {
            lock(query.writeLock());
            MapEntry<Span, Span> entry = query.entry();
            if (entry == null) {
                return; // the key's bytes are damaged, so no lookup finds it either
            }
            entry.value().getUsing(held);
            if (held.isUsed() && held.has(tags.find(key.hash))) {
                held.markUsed(false);
            } else {
                tags.revoke(key.hash);
                removeIn(query);
            }
        }
    }

    /** Copies the segment's current entries, as far as they fit, to a table that has none of their keys. */
    void copy(int segment, ChronicleTable target) {
        visitCurrent(segment, () -> target.add(visitedKey, held));
    }

    void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
        for (int segment = 0; segment < segmentCount(); segment++) {
            visitCurrent(segment, () -> visitor.accept(keyBytes, held.entry()));
        }
    }

    /** No thread may be using the table. */
    @Override
    public void close() {
        map.close();
        UnsafeApi.freeMemory(tagMemory.addressOffset());
    }

    /** Runs the action with {@link #heldKey}, {@link #keyBytes} and {@link #held} on each entry. Readers go on. */
    private void visit(int segment, Runnable action) {
        try (MapSegmentContext<Span, Span, ?> context = map.segmentContext(segment)) {
            context.forEachSegmentEntry(entry -> {
                entry.key().getUsing(heldKey);
                entry.value().getUsing(held);
                keyBytes.wrap(heldKey.address, heldKey.length);
                action.run();
            });
        }
    }

    /** Likewise, also with {@link #visitedKey}, on the entries that are not outdated. */
    private void visitCurrent(int segment, Runnable action) {
        visit(segment, () -> {
            if (held.has(tags.find(visitedKey.of(keyBytes, 0, heldKey.length).hash))) {
                action.run();
            }
        });
    }

    private void add(Span.Key key, MapValue value) {
        try (ExternalMapQueryContext<Span, Span, ?> query = map.queryContext(key)) {
            if (refusals[query.segmentIndex()] == 0) {
                lock(query.updateLock());
                tryInsert(query, key.hash, value.entry(), value.isUsed());
            }
        }
    }

    private boolean removeIn(ExternalMapQueryContext<Span, Span, ?> query) {
        MapEntry<Span, Span> entry = query.entry();
        if (entry == null) {
            return false;
        }
        lock(query.writeLock());
        heldBytes -= query.queriedKey().size() + entry.value().size();
        query.remove(entry);
        return true;
    }

    private boolean tryInsert(
            ExternalMapQueryContext<Span, Span, ?> query, long hash, DirectBuffer entry, boolean isUsed) {
        MapValue value = encoded.encode(scratch, entry, isUsed, tags.issue(hash));
        try {
            query.insert(query.absentEntry(), query.wrapValueAsData(value));
        } catch (IllegalStateException full) { // how Chronicle reports a full segment; the map is unchanged
            tags.revoke(hash);
            refusals[query.segmentIndex()]++;
            return false;
        }
        heldBytes += query.queriedKey().size() + value.length;
        return true;
    }

    /**
     * Takes a lock until its context closes. Chronicle's own {@code lock} only spins, for a whole time slice if the
     * holder waits for this very core.
     */
    private static void lock(Lock lock) {
        boolean isInterrupted = false;
        boolean isLocked = lock.tryLock();
        while (!isLocked) {
            try {
                isLocked = lock.tryLock(SPIN_NS, TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true; // a change that was given up would leave the counts wrong
            }
            if (!isLocked) {
                LockSupport.parkNanos(SPIN_NS);
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
