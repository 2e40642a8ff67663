package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values that are longer than a region. */
class LongValueTest {
    private static final int REGION = 256 * 1024;

    private final PageStoreContext context =
            new PageStoreContext().blockBytes(512).regionBytes(REGION).pageBytes(1, 8192);

    @Test
    void shouldKeepLongValuesWhileTheFileShrinksGrowsAndIsReopened(@TempDir Path directory) {
        try (DiskFileStore files = DiskFileStore.open(directory)) {
            try (PageStore store = PageStore.open(files, context)) {
                put(store, 1, store.valueLengthMax());
                put(store, 2, REGION + 1);
                store.checkpoint();
                long length = store.fileLength();
                try (ReadView view = store.pin()) {
                    store.tree(0).remove(key(1), 0, 1);
                    store.checkpoint();
                    Cursor cursor = view.cursor(0);
                    assertTrue(cursor.first());
                    assertArrayEquals(
                            value(1, store.valueLengthMax()), cursor.value().toByteArray());
                }
                for (int round = 0; round < 6; round++) {
                    store.reclaim(10_000);
                    store.checkpoint();
                }
                assertTrue(store.fileLength() < length / 2, "the second value has moved forward");
                assertHolds(store, 2, REGION + 1);
                while (!store.isReadyFor(3 * REGION)) {
                    store.doBackgroundWork();
                }
                long grown = store.fileLength();
                put(store, 3, 3 * REGION);
                assertEquals(grown, store.fileLength(), "the put found space");
                store.checkpoint();
                put(store, 3, 2 * REGION); // not durable
            }
            assertEquals(List.of(), PageCheck.check(files, context.fileName()).problems());
            try (PageStore store = PageStore.open(files, context)) {
                assertHolds(store, 2, REGION + 1);
                assertHolds(store, 3, 3 * REGION);
            }
        }
    }

    @Test
    void shouldNotServeAValueThatIsDamagedInItsLastRegion() {
        HeapFileStore files = new HeapFileStore(8 * REGION);
        try (PageStore store = PageStore.open(files, context)) {
            put(store, 1, 3 * REGION);
            store.checkpoint();
            files.bytes(context.fileName())[3 * REGION + 1] ^= 1;
            StorageException failure = assertThrows(StorageException.class, () -> assertHolds(store, 1, 3 * REGION));
            assertEquals(StorageException.Kind.CORRUPT, failure.kind());
        }
        assertFalse(PageCheck.check(files, context.fileName()).isClean());
    }

    @Test
    void shouldChangeNothingWhenALongValueDoesNotFitOnTheDisk() {
        try (PageStore store = PageStore.open(new HeapFileStore(4 * REGION), context)) {
            put(store, 1, 2 * REGION);
            assertFalse(store.ensureSpace(1, 2 * REGION));
            StorageException failure = assertThrows(StorageException.class, () -> put(store, 1, 2 * REGION + 1));
            assertEquals(StorageException.Kind.NO_SPACE, failure.kind());
            assertHolds(store, 1, 2 * REGION);
            assertEquals(List.of(), PageCheck.check(store).problems());
        }
    }

    private static void put(PageStore store, int number, int length) {
        store.tree(0).put(key(number), 0, 1, new UnsafeBuffer(value(number, length)), 0, length, true);
    }

    private static void assertHolds(PageStore store, int number, int length) {
        Slice found = new Slice();
        assertTrue(store.tree(0).get(key(number), 0, 1, found));
        assertEquals(-1, Arrays.mismatch(value(number, length), found.toByteArray()));
    }

    private static UnsafeBuffer key(int number) {
        return new UnsafeBuffer(new byte[] {(byte) number});
    }

    private static byte[] value(int seed, int length) {
        byte[] value = new byte[length];
        new SplittableRandom(seed).nextBytes(value);
        return value;
    }
}
