package io.stele.index;

import static io.stele.index.KeyIndex.MISS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reader threads against a writer that grows, fills, shrinks and closes the Chronicle index. */
class ConcurrentReadersTest {
    private static final int KEYS = 4000;
    private static final int HOT_KEYS = 16;
    private static final long BUDGET = 3 * IndexContext.BYTES_MIN;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final IndexContext context =
            new IndexContext().bytesMax(BUDGET).readsBeforeBuild(1).notices(Assertions::fail);

    /** For each key, the version that the writer has finished reporting. */
    private final AtomicIntegerArray versions = new AtomicIntegerArray(KEYS);

    private final AtomicInteger hitCount = new AtomicInteger();
    private final List<Future<?>> readers = new ArrayList<>();
    private final Random random = new Random(1);
    private volatile int readKeyCount = KEYS;
    private volatile boolean isClosed;
    private long nowNs;

    @AfterEach
    void endThreads() {
        isClosed = true;
        threads.shutdown();
    }

    @Test
    @Tag("slow")
    void shouldShowReadersOnlyWholeAndCurrentEntries() throws InterruptedException, ExecutionException {
        try (ChronicleKeyIndex index = new ChronicleKeyIndex(context)) {
            readers.add(threads.submit(() -> read(new IndexDriver(index), new Random(2))));
            readers.add(threads.submit(() -> read(new IndexDriver(index), new Random(3))));
            IndexDriver writer = new IndexDriver(index);
            for (int round = 0; round < 3; round++) {
                readKeyCount = KEYS;
                hitCount.set(0);
                for (int i = 0; i < 100 || index.offHeapBytes() < BUDGET / 2 || hitCount.get() < 1000; i++) {
                    write(index, writer, KEYS);
                }
                readKeyCount = HOT_KEYS;
                while (index.offHeapBytes() > BUDGET / 2) {
                    write(index, writer, HOT_KEYS);
                }
            }
        }
        isClosed = true;
        for (Future<?> reader : readers) {
            reader.get();
        }
    }

    private void write(KeyIndex index, IndexDriver writer, int keyCount)
            throws InterruptedException, ExecutionException {
        for (int i = 0; i < 100; i++) {
            int id = random.nextInt(random.nextInt(4) == 0 ? HOT_KEYS : keyCount);
            int version = versions.get(id) + 1;
            int length = random.nextInt(IndexDriver.ENTRY_LENGTH_MIN, KeyIndex.ENTRY_LENGTH_MAX);
            switch (random.nextInt(8)) {
                case 0 -> writer.remove(id);
                case 1, 2, 3 -> writer.invalidate(id);
                default -> writer.offer(id, version, length);
            }
            versions.set(id, version);
        }
        nowNs += ChronicleKeyIndex.SWEEP_PERIOD_NS / 32;
        index.doWork(nowNs);
        for (Future<?> reader : readers) {
            if (reader.isDone()) {
                reader.get();
            }
        }
    }

    private void read(IndexDriver reader, Random keys) {
        while (!isClosed) {
            int id = keys.nextInt(keys.nextBoolean() ? HOT_KEYS : readKeyCount);
            int reported = versions.get(id);
            int found = reader.get(id);
            if (found != MISS) {
                assertTrue(found >= reported, () -> "key " + id + " has version " + found + " after " + reported);
                hitCount.incrementAndGet();
            }
        }
        for (int id = 0; id < HOT_KEYS; id++) {
            assertEquals(MISS, reader.get(id));
        }
    }

    @Test
    void shouldLetAStalledLookupFinishBeforeItsMapIsFreed() throws InterruptedException, ExecutionException {
        KeyIndex index = new ChronicleKeyIndex(context.buildInBackground(false));
        UnsafeBuffer key = new UnsafeBuffer(new byte[] {1, 2, 3, 4});
        index.offer(key, 0, 4, () -> key);
        index.doWork(ChronicleKeyIndex.SWEEP_PERIOD_NS); // so the lookup returns to the map, to mark the entry
        Semaphore inside = new Semaphore(0);
        Semaphore resumed = new Semaphore(0);
        UnsafeBuffer stalling = new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX]) {
            @Override
            public long addressOffset() {
                inside.release();
                resumed.acquireUninterruptibly();
                return super.addressOffset();
            }
        };
        Future<Integer> lookup = threads.submit(() -> index.newReader().get(key, 0, 4, stalling));
        inside.acquire();
        Future<?> closing = threads.submit(index::close);
        KeyIndex.Reader later = index.newReader();
        while (later.get(key, 0, 4, new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX])) != MISS) {
            Thread.onSpinWait();
        }
        resumed.release();
        assertEquals(4, lookup.get());
        assertEquals(key.getInt(0), stalling.getInt(0));
        closing.get();
    }
}
