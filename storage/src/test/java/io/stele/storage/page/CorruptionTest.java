package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bit rot, lost writes and misdirected writes: a read returns correct data or an error naming file and position. */
final class CorruptionTest {
    private static final int BLOCK = 512;
    private static final int PAGE = 1024;
    private static final int FIRST_BLOCK = 16 * 1024 / BLOCK;
    private static final PageStoreContext CONTEXT = context();

    private final SimDisk disk = new SimDisk();
    private final ModelTree model = new ModelTree();
    private final Random random = new Random(11);
    private byte[] older;

    @BeforeEach
    void fill() {
        try (FileStore files = disk.mount()) {
            PageStore store = PageStore.open(files, CONTEXT);
            KeySource keys = new KeySource(random, 200);
            for (int i = 0; i < 600; i++) {
                put(store, keys.next(), random.nextInt(10) == 0 ? random.nextInt(3000) : random.nextInt(60));
            }
            store.checkpoint();
            older = disk.bytes("pages");
            for (int i = 0; i < 600; i++) {
                if (i == 300) {
                    store.checkpoint(); // from here on, the older state's blocks are reused
                }
                byte[] key = model.entries().ceilingKey(keys.next());
                put(store, key == null ? new byte[] {1} : key, random.nextInt(60));
            }
            store.checkpoint();
            store.checkpoint();
            store.close();
        }
    }

    @Test
    @Tag("slow")
    void shouldNeverServeFlippedBits() {
        byte[] good = disk.bytes("pages");
        int detected = 0;
        int tries = 400;
        BitSet live = liveBlocks();
        for (int i = 0; i < tries; i++) {
            int block = 16 * 1024 / BLOCK + random.nextInt(good.length / BLOCK - 16 * 1024 / BLOCK);
            block = live.nextSetBit(block) < 0 ? live.nextSetBit(16 * 1024 / BLOCK) : live.nextSetBit(block);
            disk.flipBit("pages", (long) block * BLOCK + random.nextInt(BLOCK), random.nextInt(8));
            detected += isDetected() ? 1 : 0;
            disk.replace("pages", good);
        }
        assertTrue(detected > tries * 3 / 4, "only " + detected + " of " + tries + " detected");
    }

    /** Any access to an unreadable sector through a mapping, even a store, kills the process. */
    @Test
    void shouldNeitherReadNorWriteWhereTheDiskCannotBeRead() {
        byte[] good = disk.bytes("pages");
        BitSet live = liveBlocks();
        int detected = 0;
        for (int block = live.nextSetBit(FIRST_BLOCK); block >= 0; block = live.nextSetBit(block + 1)) {
            disk.wearOut("pages", (long) block * BLOCK);
            detected += isDetected() ? 1 : 0;
            disk.replace("pages", good);
        }
        assertTrue(detected > live.cardinality() / 2, detected + " of " + live.cardinality());
        for (int block = live.nextClearBit(FIRST_BLOCK);
                block < good.length / BLOCK;
                block = live.nextClearBit(block + 1)) {
            disk.wearOut("pages", (long) block * BLOCK);
        }
        try (FileStore files = disk.mount()) {
            PageStore store = PageStore.open(files, CONTEXT);
            for (int i = 0; i < 400; i++) {
                put(store, new byte[] {(byte) i, (byte) (i >> 8), 7}, random.nextInt(600));
            }
            store.checkpoint();
            store.close();
        }
        try (FileStore files = disk.mount()) {
            assertEquals(List.of(), PageCheck.check(files, "pages").problems());
        }
    }

    @Test
    @Tag("slow")
    void shouldNeverServeAPageThatWasNotWritten() {
        byte[] good = disk.bytes("pages");
        BitSet live = liveBlocks();
        int lost = 0;
        int lostPages = 0;
        for (int block = live.nextSetBit(FIRST_BLOCK); block >= 0; block = live.nextSetBit(block + 1)) {
            for (int length = BLOCK; length <= PAGE && block * BLOCK + length <= older.length; length += BLOCK) {
                byte[] damaged = good.clone();
                System.arraycopy(older, block * BLOCK, damaged, block * BLOCK, length);
                disk.replace("pages", damaged);
                boolean isWholePage = length == PAGE && isPage(older, block) && isPage(good, block);
                boolean differs = !Arrays.equals(good, damaged);
                boolean detected = isDetected();
                lost += detected ? 1 : 0;
                lostPages += detected && isWholePage ? 1 : 0;
                assertTrue(detected || !isWholePage || !differs, "an old page was served at block " + block);
                disk.replace("pages", good);
            }
        }
        assertTrue(lost > 10 && lostPages > 5, lost + " lost writes mattered, " + lostPages + " of whole pages");
    }

    @Test
    @Tag("slow")
    void shouldNeverServeAMisdirectedWrite() {
        byte[] good = disk.bytes("pages");
        BitSet live = liveBlocks();
        int detected = 0;
        for (int i = 0; i < 200; i++) {
            int from = live.nextSetBit(random.nextInt(live.length()));
            int to = live.nextSetBit(16 * 1024 / BLOCK + random.nextInt(live.length() - 16 * 1024 / BLOCK));
            disk.copySector("pages", (long) from * BLOCK, (long) to * BLOCK);
            detected += isDetected() ? 1 : 0;
            disk.replace("pages", good);
        }
        assertTrue(detected > 100, "only " + detected + " detected");
    }

    @Test
    void shouldSurviveTheLossOfOneCopyOfTheNewestRoot() {
        for (int slot = 0; slot < 4; slot++) {
            byte[] good = disk.bytes("pages");
            for (int i = 0; i < 8; i++) {
                disk.flipBit("pages", slot * 4096L + 100 + i, i);
            }
            try (FileStore files = disk.mount()) {
                PageStore store = PageStore.open(files, CONTEXT);
                model.assertSame(store.tree(0).cursor());
                store.close();
            }
            disk.replace("pages", good);
        }
    }

    @Test
    void shouldRefuseAFileWithoutAValidRoot() {
        for (int slot = 0; slot < 4; slot++) {
            disk.flipBit("pages", slot * 4096L + 40, 3);
        }
        try (FileStore files = disk.mount()) {
            StorageException e = assertThrows(StorageException.class, () -> PageStore.open(files, CONTEXT));
            assertEquals(StorageException.Kind.CORRUPT, e.kind());
            assertFalse(PageCheck.check(files, "pages").isClean());
        }
    }

    @Test
    void shouldRefuseAFileThatHasBeenCutShort() {
        byte[] good = disk.bytes("pages");
        disk.replace("pages", Arrays.copyOf(good, 64 * 1024));
        try (FileStore files = disk.mount()) {
            assertThrows(StorageException.class, () -> PageStore.open(files, CONTEXT));
        }
    }

    /** Opens and reads everything but the unused tail of a run's last block. True if an error was reported. */
    private boolean isDetected() {
        boolean failed = false;
        try (FileStore files = disk.mount()) {
            try {
                PageStore store = PageStore.open(files, CONTEXT);
                model.assertSame(store.tree(0).cursor());
                for (byte[] key : model.entries().keySet()) {
                    model.get(store.tree(0), key);
                }
                store.close();
            } catch (StorageException e) {
                assertEquals(StorageException.Kind.CORRUPT, e.kind());
                assertTrue(e.getMessage().contains("'pages'"), e.getMessage());
                failed = true;
            }
        } catch (IllegalStateException e) {
            throw new AssertionError(e);
        }
        disk.crash(1);
        if (failed) {
            try (FileStore files = disk.mount()) {
                assertFalse(PageCheck.check(files, "pages").isClean(), "the check missed damage that a read found");
            }
        }
        return failed;
    }

    private static boolean isPage(byte[] file, int block) {
        UnsafeBuffer b = new UnsafeBuffer(file);
        return b.getInt(block * BLOCK + PageDescriptor.PAGE_BLOCK) == block
                && b.getInt(block * BLOCK + PageDescriptor.PAGE_BLOCK_COUNT) == PAGE / BLOCK;
    }

    private BitSet liveBlocks() {
        BitSet live = new BitSet();
        try (FileStore files = disk.mount()) {
            PageStore store = PageStore.open(files, CONTEXT);
            for (int i = 0; i < store.map().capacity(); i++) {
                live.set(i, store.map().isLive(i));
            }
            assertEquals(List.of(), PageCheck.check(store).problems());
            store.close();
        }
        return live;
    }

    private void put(PageStore store, byte[] key, int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        model.put(store.tree(0), key, value, true);
        assertTrue(store.tree(0).get(new UnsafeBuffer(key), 0, key.length, null));
    }

    private static PageStoreContext context() {
        return Stores.context(BLOCK, 64 * 1024, PAGE);
    }

    @Test
    void shouldFillAHoleThatACrashLeftAtTheEnd() {
        long length = disk.bytes("pages").length;
        try (FileStore files = disk.mount()) {
            StoredFile file = files.open("pages");
            file.extend(length + 64 * 1024);
            file.close();
            PageStore store = PageStore.open(files, CONTEXT);
            assertEquals(length, store.fileLength());
            store.close();
        }
    }

    /** Corrupts a page in memory, as if it had been evicted and read back damaged. */
    private byte[] rot(PageStore store) {
        Slice value = new Slice();
        byte[] key = model.entries().keySet().stream()
                .filter(each -> store.tree(0).get(new UnsafeBuffer(each), 0, each.length, value))
                .filter(each -> value.length() > 0 && value.length() < 60) // others are not in the page itself
                .findFirst()
                .orElseThrow();
        int at = value.offset() + value.length() - 1;
        UnsafeBuffer page = new UnsafeBuffer(value.buffer());
        page.putByte(at, (byte) (page.getByte(at) + 1));
        return key;
    }

    @Test
    void shouldNotComputeANewChecksumOverCorruption() {
        try (FileStore files = disk.mount()) {
            PageStore store = PageStore.open(files, CONTEXT);
            byte[] key = rot(store);
            StorageException damage = assertThrows(StorageException.class, () -> put(store, key, 20));
            assertEquals(StorageException.Kind.CORRUPT, damage.kind());
            store.close();
        }
    }

    /** Otherwise a snapshot would pass the damage on to other members. */
    @Test
    void shouldDetectCorruptionWhenAViewIsRead() {
        try (FileStore files = disk.mount()) {
            PageStore store = PageStore.open(files, CONTEXT);
            rot(store);
            try (ReadView view = store.pin()) {
                StorageException damage = assertThrows(StorageException.class, () -> {
                    Cursor cursor = view.cursor(0);
                    for (boolean on = cursor.first(); on; on = cursor.next()) {
                        cursor.value();
                    }
                });
                assertEquals(StorageException.Kind.CORRUPT, damage.kind());
            }
            store.close();
        }
    }

    @Test
    void shouldReportAFileCutWithinItsRootsAsDamage() {
        HeapFileStore heap = new HeapFileStore(8 << 20);
        PageStore.open(heap, new PageStoreContext()).close();
        heap.open("pages").truncate(PageDescriptor.META_BYTES);
        StorageException failure =
                assertThrows(StorageException.class, () -> PageStore.open(heap, new PageStoreContext()));
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
        assertEquals("file 'pages' is truncated to 4096 bytes", failure.getMessage());
    }
}
