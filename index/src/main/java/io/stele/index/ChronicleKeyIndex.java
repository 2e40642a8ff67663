package io.stele.index;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * The key index in a Chronicle Map, off the heap and within a memory budget. Never persisted.
 *
 * <p>A map has a fixed size, so the index resizes by building another one and copying its entries, a segment at a time.
 * Meanwhile readers look in both. Each size is four times the one before, and the two largest together fit the budget.
 * The index grows when a segment is full, and shrinks when a sweep of all segments leaves it mostly empty.
 *
 * <p>If a map cannot be built, the index says so once and keeps the map that it has, if any.
 *
 * <p>A reader holds Chronicle's lock on a segment while it copies one entry. If the scheduler stops a reader just then,
 * the owner's next change in that segment waits for it.
 */
public final class ChronicleKeyIndex implements KeyIndex {
    /** Every segment is swept once in this time, so an entry stays for at most twice as long after its last read. */
    static final long SWEEP_PERIOD_NS = TimeUnit.MINUTES.toNanos(2);

    private static final int GROWTH = 4;
    private static final int ANNOUNCED_MAX = 16;

    private final IndexContext context;
    private final IntFunction<ChronicleTable> factory;
    private final int segmentsMax;
    private final PublishedTables published = new PublishedTables();
    private final Span.Key changed = new Span.Key();
    private final long[] announced = new long[ANNOUNCED_MAX];
    private int announcedCount;

    /** Null before the first map, and after the index has closed. */
    private ChronicleTable current;

    /** The table that is being copied, or null. A key that changes is outdated in it. */
    private ChronicleTable previous;

    /** Builds a table, or frees one and yields null. Null if neither is under way. */
    private CompletableFuture<ChronicleTable> task;

    private boolean isSizeFinal;
    private boolean hasReportedDamage;
    private long earlyReadCount;

    /** The next segment to copy, or else to sweep. */
    private int segment;

    private long sweptNs;

    public ChronicleKeyIndex(IndexContext context) {
        this(context, ChronicleTable::new);
    }

    ChronicleKeyIndex(IndexContext context, IntFunction<ChronicleTable> factory) {
        this.context = context.conclude();
        this.factory = factory;
        long segments = context.bytesMax() / ChronicleMapFactory.SEGMENT_BYTES * GROWTH / (GROWTH + 1);
        segmentsMax = (int) Math.min(segments, ChronicleMapFactory.SEGMENTS_MAX);
        if (!context.buildInBackground()) {
            resize(1);
        }
    }

    @Override
    public Reader newReader() {
        return published.newReader();
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
        if (beginChange(key, offset, length)) {
            if (!current.offer(changed, entry)) {
                resize(current.segmentCount() + 1L);
            }
        } else if (current == null && ++earlyReadCount >= context.readsBeforeBuild()) {
            resize(1);
        }
    }

    @Override
    public void invalidate(DirectBuffer key, int offset, int length) {
        if (beginChange(key, offset, length)) {
            current.invalidate(changed.hash);
        }
    }

    @Override
    public void announce(DirectBuffer key, int offset, int length) {
        if (current != null && announcedCount < ANNOUNCED_MAX && length <= KEY_LENGTH_MAX) {
            announced[announcedCount++] = EntryTags.hash(key, offset, length);
        }
    }

    @Override
    public void loadAnnounced() {
        if (current != null) {
            current.loadTags(announced, announcedCount);
        }
        announcedCount = 0;
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        if (beginChange(key, offset, length)) {
            current.remove(changed);
        }
    }

    @Override
    public void removeDamaged(DirectBuffer key, int offset, int length) {
        remove(key, offset, length);
        if (!hasReportedDamage) {
            hasReportedDamage = true;
            context.notices()
                    .accept("an entry of the key index failed its checksum and was read from the B+tree instead;"
                            + " test this host's memory");
        }
    }

    /** Returns false if no table can hold the key. */
    private boolean beginChange(DirectBuffer key, int offset, int length) {
        if (current == null || length > KEY_LENGTH_MAX) {
            return false;
        }
        changed.of(key, offset, length);
        if (previous != null) {
            previous.invalidate(changed.hash);
        }
        return true;
    }

    @Override
    public int doWork(long nowNs) {
        pollTask();
        if (previous != null) {
            copyNext();
            return 1;
        }
        if (current == null || Math.abs(nowNs - sweptNs) > 2 * SWEEP_PERIOD_NS) {
            sweptNs = nowNs; // after a pause, sweeps that caught up would leave no time for reads between them
        } else if (nowNs - sweptNs >= SWEEP_PERIOD_NS / current.segmentCount()) {
            sweptNs += SWEEP_PERIOD_NS / current.segmentCount();
            sweepNext();
        }
        return 0;
    }

    private void copyNext() {
        ChronicleTable source = previous;
        source.copy(segment++, current);
        if (segment == source.segmentCount()) {
            publish(current, null);
            start(() -> {
                published.free(source);
                return null;
            });
        }
    }

    private void sweepNext() {
        current.sweep(segment++);
        if (segment == current.segmentCount()) {
            segment = 0;
            long wanted = GROWTH * current.heldBytes() / ChronicleMapFactory.SEGMENT_BYTES + 1;
            resize(Math.min(wanted, current.segmentCount()));
        }
    }

    /** Starts to build the smallest size that has this many segments, or the largest, unless a resize is under way. */
    private void resize(long segmentsMin) {
        if (isSizeFinal || task != null || previous != null) {
            return;
        }
        int size = segmentsMax;
        while (size / GROWTH >= segmentsMin) {
            size /= GROWTH;
        }
        int segmentCount = size;
        if (current == null || segmentCount != current.segmentCount()) {
            start(() -> factory.apply(segmentCount));
        }
    }

    private void start(Supplier<ChronicleTable> work) {
        task = CompletableFuture.supplyAsync(
                work, context.buildInBackground() ? ChronicleKeyIndex::runInBackground : Runnable::run);
        pollTask();
    }

    private static void runInBackground(Runnable work) {
        Thread thread = new Thread(work, "stele-index-layout");
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // the host's thread limit: slow is better than stopping
            work.run();
        }
    }

    private void pollTask() {
        if (task != null && task.isDone()) {
            awaitTask();
        }
    }

    private void awaitTask() {
        try {
            ChronicleTable built = task.join();
            if (built != null) {
                publish(built, current);
            }
        } catch (CompletionException e) {
            isSizeFinal = true;
            context.notices()
                    .accept((current == null ? "key index disabled" : "key index keeps its size")
                            + ": cannot allocate or free a map (" + e.getCause()
                            + "); reads of keys that it does not hold use the B+tree and are slower");
        }
        task = null;
    }

    private void publish(ChronicleTable newCurrent, ChronicleTable newPrevious) {
        current = newCurrent;
        previous = newPrevious;
        segment = 0;
        published.publish(current, previous);
    }

    @Override
    public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
        tables().forEach(table -> table.forEach(visitor));
    }

    /** Bytes allocated outside the heap for the maps in use. */
    long offHeapBytes() {
        return tables().mapToLong(ChronicleTable::offHeapBytes).sum();
    }

    private Stream<ChronicleTable> tables() {
        return Stream.of(current, previous).filter(Objects::nonNull);
    }

    @Override
    public void close() {
        isSizeFinal = true;
        if (task != null) {
            awaitTask();
        }
        List<ChronicleTable> withdrawn = tables().toList();
        publish(null, null);
        withdrawn.forEach(published::free);
    }
}
