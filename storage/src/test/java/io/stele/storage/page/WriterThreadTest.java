package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.MappedRegion;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.page.cursor.Cursor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that wait for the writer thread are read, frozen and made durable like those in the file. */
final class WriterThreadTest {
    private static final int BLOCK = 512;
    private static final int REGION = 128 * 1024;

    private final SimDisk disk = new SimDisk();
    private final TreeMap<Integer, byte[]> model = new TreeMap<>();
    private PageStore store = open();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void shouldKeepEveryValueHoweverLateItIsWritten(int seed) {
        Random random = new Random(seed);
        store.useWriterThread(() -> {});
        Map<Integer, byte[]> durable = new TreeMap<>();
        for (int step = 0; step < 1500; step++) {
            int key = random.nextInt(40);
            int choice = random.nextInt(200);
            if (choice < 130) {
                put(key, 1 + random.nextInt(random.nextInt(10) == 0 ? REGION / 4 : 2000), random);
            } else if (choice < 180) {
                store.tree(1).remove(key(key), 0, Integer.BYTES);
                model.remove(key);
            } else if (choice < 180 + seed) {
                store.writeValues();
            } else if (choice == 195) {
                model.keySet().forEach(each -> store.tree(1).remove(key(each), 0, Integer.BYTES));
                model.clear(); // regions with queued writes go back to the pages
            } else if (choice == 196) {
                try (ReadView view = store.pin()) {
                    Map<Integer, byte[]> pinned = new TreeMap<>(model);
                    put(key, 3000, random);
                    assertHolds(pinned, random.nextBoolean() ? view.scan(1) : view.cursor(1));
                }
            } else if (choice == 197) {
                store.checkpoint();
                durable = new TreeMap<>(model);
            } else if (choice == 198) {
                store.reclaim(50);
            }
            if (step % 5 == 0) {
                assertHolds(model, store.tree(1).cursor());
            }
        }
        disk.crash(seed);
        store = open();
        assertHolds(durable, store.tree(1).cursor());
    }

    @Test
    void shouldNeitherWriteValuesNorGrowTheFileInAPutThatItIsReadyFor() {
        Random random = new Random(1);
        store.useWriterThread(() -> {});
        int waitCount = 0;
        for (int key = 0; key < 600; key++) {
            int length = 200 + random.nextInt(8000);
            for (; !store.isReadyFor(length); waitCount++) {
                assertTrue(store.writeValues() || store.doBackgroundWork(), "the put would wait for nothing");
            }
            long written = store.valueWriter().queue().writtenCount();
            long fileLength = store.fileLength();
            put(key, length, random);
            assertEquals(written, store.valueWriter().queue().writtenCount());
            assertEquals(fileLength, store.fileLength());
        }
        assertTrue(waitCount > 20, "" + waitCount);
        assertHolds(model, store.tree(1).cursor());
    }

    @Test
    void shouldNotWaitForSpaceThatTheDiskRefuses() {
        store.useWriterThread(() -> {});
        assertFalse(store.isReadyFor(2000));
        disk.plan((call, operation, name) -> operation == DiskOperation.EXTEND ? DiskFault.NO_SPACE : DiskFault.NONE);
        assertFalse(store.doBackgroundWork());
        assertTrue(store.isReadyFor(2000));
    }

    @Test
    void shouldReportAFailedWriteAndPublishNoRootOverIt() {
        Random random = new Random(1);
        store.useWriterThread(() -> {});
        put(1, 2000, random);
        Checkpoint checkpoint = store.begin();
        disk.plan((call, operation, name) -> operation == DiskOperation.WRITE ? DiskFault.EIO : DiskFault.NONE);
        store.writeValues();
        disk.plan(FaultPlan.NONE);

        assertEquals(
                StorageException.Kind.IO,
                assertThrows(StorageException.class, store::checkWrites).kind());
        assertThrows(StorageException.class, checkpoint::run);
        assertThrows(StorageException.class, store::pin);
        assertHolds(model, store.tree(1).cursor());
        disk.kill();
        assertEquals(0, open().tree(1).entryCount());
    }

    @Test
    void shouldDoNothingOnAClosedStore() {
        store.useWriterThread(() -> {});
        put(1, 2000, new Random(1));
        store.pin().close();
        store.close();
        assertFalse(store.writeValues());
        assertFalse(store.doBackgroundWork());
    }

    @Test
    void shouldLoadBesideARealThread() {
        Random random = new Random(1);
        BulkLoad writer = new BulkLoad(store);
        try (writer) {
            for (int i = 0; i < 3000; i++) {
                put(random.nextInt(500), 100 + random.nextInt(6000), random);
            }
            assertHolds(model, store.tree(1).cursor());
        }
        store.checkpoint();
        disk.crash(1);
        assertHolds(model, open().tree(1).cursor());
    }

    /** On a real file, because the simulated disk cannot map the range that a bulk load syncs. */
    @Test
    @Timeout(120)
    @SuppressWarnings("try") // the load works on its own threads
    @Tag("slow")
    void shouldSyncALongLoadInTheBackground(@TempDir Path directory) throws Exception {
        AtomicLong syncedEnd = new AtomicLong();
        Random random = new Random(1);
        try (DiskFileStore files = DiskFileStore.open(directory);
                PageStore loaded = open(notingSyncs(FileStore.class, files, syncedEnd))) {
            store = loaded;
            try (BulkLoad writer = new BulkLoad(store)) {
                for (int key = 0; key < 2000; key++) {
                    put(key, 20_000, random);
                }
                while (syncedEnd.get() < 32 << 20) {
                    Thread.sleep(5);
                }
            }
            store.checkpoint();
        }
        try (DiskFileStore files = DiskFileStore.open(directory);
                PageStore reopened = open(files)) {
            assertHolds(model, reopened.tree(1).cursor());
        }
    }

    /** Passes on all calls, and notes how far the file has been synced through its mapped regions. */
    private static <T> T notingSyncs(Class<T> type, Object target, AtomicLong syncedEnd) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object result = method.invoke(target, arguments);
            if (target instanceof MappedRegion region && method.getName().equals("sync")) {
                syncedEnd.accumulateAndGet(region.position() + (int) arguments[0] + (int) arguments[1], Math::max);
            }
            boolean isPart = result instanceof StoredFile || result instanceof MappedRegion;
            return isPart ? notingSyncs(method.getReturnType(), result, syncedEnd) : result;
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private PageStore open() {
        return open(disk.mount());
    }

    private static PageStore open(FileStore files) {
        PageStoreContext context = Stores.context(BLOCK, REGION, 2 * BLOCK);
        PageStore opened = PageStore.open(files, context);
        opened.tree(1).useExtents((key, value, into) -> 0);
        return opened;
    }

    private void put(int key, int length, Random random) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        store.tree(1).put(key(key), 0, Integer.BYTES, new UnsafeBuffer(value), 0, length, false);
        model.put(key, value);
    }

    private static UnsafeBuffer key(int key) {
        return new UnsafeBuffer(ByteBuffer.allocate(Integer.BYTES).putInt(key).array());
    }

    private static void assertHolds(Map<Integer, byte[]> expected, Cursor cursor) {
        boolean isOnEntry = cursor.first();
        for (Map.Entry<Integer, byte[]> entry : expected.entrySet()) {
            assertTrue(isOnEntry);
            assertArrayEquals(key(entry.getKey()).byteArray(), cursor.key().toByteArray());
            assertArrayEquals(entry.getValue(), cursor.value().toByteArray());
            isOnEntry = cursor.next();
        }
        assertFalse(isOnEntry);
    }
}
