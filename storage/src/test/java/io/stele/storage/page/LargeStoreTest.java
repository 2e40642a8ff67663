package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.PageCacheControl;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.space.LeafRotation;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disk traffic of a large store: read-ahead only where it helps, and zeros that are written once. */
@Tag("slow")
final class LargeStoreTest {
    private static final int BLOCK = 4096;
    private static final int KEYS = 36_000;
    private static final byte[] VALUE = new byte[1000];

    private final RecordedHints hints = new RecordedHints();

    @TempDir
    private Path directory;

    @Test
    void shouldTurnOffReadAheadOnlyForALargeStore() {
        try (DiskFileStore files = DiskFileStore.open(directory).pageCache(hints)) {
            try (PageStore store = PageStore.open(files, new PageStoreContext())) {
                assertFalse(hints.isReadAheadOff, "a small store needs no system calls");
                for (int i = 0; i < KEYS; i++) {
                    store.tree(1).put(key(i), 0, Integer.BYTES, new UnsafeBuffer(VALUE), 0, VALUE.length, false);
                }
                store.checkpoint();
                assertTrue(hints.randomBytes >= store.fileLength(), "also the mappings from when it was small");
            }
            hints.randomBytes = 0;
            try (PageStore store = PageStore.open(files, new PageStoreContext())) {
                assertTrue(hints.isReadAheadOff && hints.randomBytes >= store.fileLength());
            }
        }
    }

    @Test
    void shouldSyncAllOfTheFileThatARootCovers() {
        HeapFileStore files = new HeapFileStore(32 << 20);
        PageStore store = PageStore.open(files, new PageStoreContext());
        for (int i = 0; files.unsynced.isEmpty(); i++) {
            store.tree(1).put(key(i), 0, Integer.BYTES, new UnsafeBuffer(VALUE), 0, VALUE.length, false);
        }
        Checkpoint checkpoint = store.begin();
        int coveredKib = (int) (checkpoint.meta.fileBlocks * BLOCK / 1024);
        assertFalse(files.unsynced.get(0, coveredKib).isEmpty());
        double progress = 0;
        while (checkpoint.step() && checkpoint.progress() < 1) {
            assertTrue(checkpoint.progress() >= progress);
            progress = checkpoint.progress();
        }
        assertTrue(progress > 0.5);
        assertTrue(files.unsynced.get(0, coveredKib).isEmpty());
    }

    /** Small blocks let each epoch copy enough leaves for {@link LeafRotation}. */
    @Test
    void shouldKeepTheCheckpointedStateIntactWhileLeavesRotate() {
        int[] versions = new int[60_000];
        int[] checkpointed = null;
        Random random = new Random(1);
        UnsafeBuffer value = new UnsafeBuffer(new byte[200]);
        PageStoreContext context = new PageStoreContext().blockBytes(512).pageBytes(0, 512);
        try (DiskFileStore files = DiskFileStore.open(directory)) {
            try (PageStore store = PageStore.open(files, context)) {
                Checkpoint running = null;
                for (int epoch = 0; epoch <= 10; epoch++) {
                    for (int i = 0; i < (epoch == 0 ? versions.length : LeafRotation.HEAVY_COUNT); i++) {
                        int number = epoch == 0 ? i : random.nextInt(versions.length);
                        value.putInt(0, ++versions[number]);
                        store.tree(0).put(key(number), 0, Integer.BYTES, value, 0, value.capacity(), true);
                        store.doBackgroundWork();
                    }
                    if (running != null) {
                        running.run();
                        store.complete(running);
                    }
                    if (epoch < 10) {
                        running = store.begin();
                        checkpointed = versions.clone();
                    }
                }
            }
            try (PageStore store = PageStore.open(files, context)) {
                assertEquals(List.of(), PageCheck.check(store).problems());
                Slice found = new Slice();
                for (int i = 0; i < versions.length; i++) {
                    assertTrue(store.tree(0).get(key(i), 0, Integer.BYTES, found));
                    assertEquals(checkpointed[i], found.buffer().getInt(found.offset()));
                }
            }
        }
    }

    @Test
    void shouldRemoveRunsOfEntriesLikeSingleOnes() {
        Random random = new Random(31);
        PageStore store = PageStore.open(new HeapFileStore(64 << 20), new PageStoreContext());
        BTree tree = store.tree(0);
        ModelTree model = new ModelTree();
        for (int i = 0; i < 10_000; i++) {
            model.put(tree, key(i).byteArray(), new byte[i % 100 == 0 ? 9000 : 200], random.nextBoolean());
        }
        assertEquals(0, tree.removeFrom(key(-1), 0, Integer.BYTES, 5));
        for (int round = 0; !model.entries().isEmpty(); round++) {
            byte[] from = model.entries().ceilingKey(key(random.nextInt(10_000)).byteArray());
            from = from == null ? model.entries().firstKey() : from;
            int countMax = 1 + random.nextInt(60);
            int count = tree.removeFrom(new UnsafeBuffer(from), 0, from.length, countMax);
            assertTrue(count >= 1 && count <= countMax);
            for (int i = 0; i < count; i++) {
                model.entries().remove(model.entries().ceilingKey(from));
            }
            if (round % 100 == 0) {
                store.checkpoint();
                model.assertSame(tree.cursor());
                model.count(tree, from, null);
                assertEquals(List.of(), PageCheck.check(store).problems());
            }
        }
        assertEquals(0, tree.entryCount());
        assertEquals(List.of(), PageCheck.check(store).problems());
    }

    private static UnsafeBuffer key(int number) {
        return new UnsafeBuffer(
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static final class RecordedHints implements PageCacheControl {
        boolean isReadAheadOff;
        long randomBytes;

        @Override
        public boolean load(boolean mayWait) {
            return true;
        }

        @Override
        public void disableReadAhead(FileChannel channel) {
            isReadAheadOff = true;
        }

        @Override
        public void disableReadAhead(long address, int length) {
            randomBytes += length;
        }
    }
}
