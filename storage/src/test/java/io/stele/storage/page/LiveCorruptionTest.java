package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.cursor.LeafLookahead;
import io.stele.storage.page.layout.Slice;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A byte changes under an open store: every result is right until an operation reports corruption. */
final class LiveCorruptionTest {
    private static final int SEEDS = Tier.count(80, 400);
    private static final int BLOCK = 512;
    private static final int PAGE = 2048;
    private static final int VALUE_MAX = 3000;

    private Random random;
    private HeapFileStore files;
    private PageStore store;
    private BTree tree;
    private ModelTree model;
    private KeySource keys;
    private Scrubber scrubber;

    @Test
    @Tag("slow")
    void shouldNeitherReturnNorSealAChangedByte() {
        int detected = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            fill(seed);
            changeByte();
            detected += assertDoesNotThrow(this::isDetected, "seed " + seed) ? 1 : 0;
        }
        assertTrue(detected > SEEDS / 2, detected + " detected");
    }

    @Test
    @Tag("slow")
    void shouldRaiseNoFalseAlarm() {
        for (int seed = 0; seed < 12; seed++) {
            fill(seed);
            for (int i = 0; i < 3000; i++) {
                operate(i / 500 % 2 == 0);
                scrubber.step(1);
            }
            assertIntact();
        }
    }

    @Test
    void shouldScrubEveryValueInBoundedSteps() {
        fill(1);
        for (byte[] key : model.entries().keySet()) {
            Slice value = new Slice();
            assertTrue(tree.get(new UnsafeBuffer(key), 0, key.length, value));
            invertLastByte(value);
            assertEquals(
                    StorageException.Kind.CORRUPT,
                    assertThrows(StorageException.class, this::scrub).kind());
            invertLastByte(value);
        }
        scrub();
    }

    @Test
    void shouldNotReturnAByteThatChangesUnderARestingViewCursor() {
        fill(1);
        byte[] expected = {1, 2, 3};
        model.put(tree, new byte[0], expected, true);
        try (ReadView view = store.pin()) {
            Cursor resting = view.cursor(0);
            Cursor current = tree.cursor();
            assertTrue(resting.first() && current.first());
            invertLastByte(current.value());
            assertArrayEquals(expected, resting.value().toByteArray());
            assertThrows(StorageException.class, view.cursor(0)::first);
        }
    }

    private void fill(int seed) {
        random = new Random(seed);
        files = new HeapFileStore(1 << 20);
        PageStoreContext context = Stores.context(BLOCK, 64 * 1024, seed % 2 == 0 ? BLOCK : PAGE);
        if (seed % 5 == 0) {
            context.sectorChecksumBytesMax(0);
        }
        store = PageStore.open(files, context);
        tree = store.tree(0);
        if (seed % 3 == 2) {
            tree.useExtents(ValueSummary.NONE);
        }
        model = new ModelTree();
        keys = new KeySource(random, 200);
        scrubber = new Scrubber(store);
        int checkpointAt = random.nextInt(400);
        for (int i = 0; i < 300; i++) {
            put(keys.next());
            if (i == checkpointAt) {
                store.checkpoint();
            }
        }
    }

    /** In a page of any level, with headers and slots as likely as entries. */
    private void changeByte() {
        model.get(tree, presentKey());
        int block = tree.path().blocks[random.nextInt(tree.root().height)];
        int offset = random.nextInt(random.nextBoolean() ? 160 : store.pages().pageBytes(block));
        files.bytes("pages")[block * BLOCK + offset] ^= (byte) (1 << random.nextInt(8));
    }

    private boolean isDetected() {
        try {
            boolean isGrowing = random.nextBoolean();
            for (int i = 0; i < 500; i++) {
                operate(isGrowing);
            }
            assertIntact();
            return false;
        } catch (StorageException e) {
            assertEquals(StorageException.Kind.CORRUPT, e.kind());
            return true;
        }
    }

    private void operate(boolean isGrowing) {
        byte[] key = random.nextBoolean() ? keys.next() : presentKey();
        switch (random.nextInt(8)) {
            case 0 -> model.get(tree, key);
            case 1 -> model.walk(tree.cursor(), key, 5);
            case 2 -> model.count(tree, key, presentKey());
            case 3 -> maintain(key);
            default -> {
                if (isGrowing) {
                    put(key);
                } else {
                    model.remove(tree, presentKey());
                }
            }
        }
    }

    private void maintain(byte[] key) {
        switch (random.nextInt(12)) {
            case 0 -> store.checkpoint();
            case 1 -> store.reclaim(20);
            case 2 -> {
                try (ReadView view = store.pin()) {
                    model.walk(view.cursor(0), key, 20);
                }
            }
            case 3 -> changeNeighboursInBatch(key);
            default -> put(key);
        }
    }

    private void changeNeighboursInBatch(byte[] from) {
        List<byte[]> neighbours =
                model.entries().tailMap(from, true).keySet().stream().limit(24).toList();
        LeafLookahead lookahead = tree.lookahead();
        neighbours.forEach(key -> lookahead.add(new UnsafeBuffer(key), 0, key.length));
        lookahead.load();
        store.beginBatch();
        try {
            for (byte[] key : neighbours) {
                if (random.nextBoolean()) {
                    model.remove(tree, key);
                }
                model.seekAndPut(tree, key, new byte[random.nextInt(50)], true);
                put(key);
            }
        } finally {
            store.endBatch();
        }
    }

    private void assertIntact() {
        model.assertSame(tree.cursor());
        store.checkpoint();
        scrub();
        assertEquals(List.of(), PageCheck.check(files, "pages").problems());
    }

    private void scrub() {
        Scrubber pass = new Scrubber(store);
        while (!pass.step(1)) {
            assertTrue(pass.stepBytes() <= (long) tree.root().height * PAGE + VALUE_MAX);
        }
    }

    private void put(byte[] key) {
        byte[] value = new byte[random.nextInt(30) == 0 ? 1 + random.nextInt(VALUE_MAX) : 20 << random.nextInt(2)];
        random.nextBytes(value);
        model.put(tree, key, value, random.nextInt(8) > 0);
    }

    private byte[] presentKey() {
        Object[] all = model.entries().keySet().toArray();
        return all.length == 0 ? keys.next() : (byte[]) all[random.nextInt(all.length)];
    }

    private static void invertLastByte(Slice value) {
        int at = value.offset() + value.length() - 1;
        new UnsafeBuffer(value.buffer()).putByte(at, (byte) ~value.buffer().getByte(at));
    }
}
