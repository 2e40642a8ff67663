package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.harness.Tier;
import io.stele.storage.page.layout.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the tree with {@code java.util.TreeMap} on seeded operations, and checks every page along the way. */
final class BTreeTest {
    private static final int SEEDS = Tier.count(3, 50);
    private static final int WAVE_SEEDS = Tier.count(2, 10);
    private static final int OPERATIONS = 3_000;

    @Test
    @Tag("slow")
    void shouldAgreeWithTreeMap() {
        for (int seed = 0; seed < SEEDS; seed++) {
            run(seed);
        }
    }

    /** Whole ranges are inserted and removed, in and out of order, so that branches split and merge on every level. */
    @Test
    @Tag("slow")
    void shouldKeepItsOrderWhileRangesAreInsertedAndRemoved() {
        for (int seed = 0; seed < WAVE_SEEDS; seed++) {
            Random random = new Random(seed);
            PageStoreContext context = Stores.context(512, 64 * 1024, 512);
            PageStore store = PageStore.open(new HeapFileStore(4 << 20), context);
            ModelTree model = new ModelTree();
            for (int wave = 0; wave < 60; wave++) {
                wave(random, store.tree(0), model);
                if (random.nextInt(8) == 0) {
                    store.checkpoint();
                }
                assertEquals(List.of(), PageCheck.check(store).problems(), "seed " + seed + " wave " + wave);
            }
            model.assertSame(store.tree(0).cursor());
        }
    }

    private static void wave(Random random, BTree tree, ModelTree model) {
        int start = random.nextInt(100_000);
        int count = random.nextInt(600);
        int step = 1 + random.nextInt(40);
        boolean isAscending = random.nextBoolean();
        if (random.nextInt(5) < 2) {
            byte[] from = number(start);
            byte[] to = number(start + 30_000);
            for (byte[] key : List.copyOf(model.entries().subMap(from, to).keySet())) {
                model.remove(tree, key);
            }
        } else {
            for (int i = 0; i < count; i++) {
                int number = start + (isAscending ? i : random.nextInt(count)) * step;
                model.put(tree, number(number), new byte[random.nextInt(4)], true);
            }
        }
    }

    private static byte[] number(int number) {
        return String.format(Locale.ROOT, "%x", 0x1000000L + number * 157L).getBytes(StandardCharsets.UTF_8);
    }

    /** A leaf search first assumes the page's common prefix, so keys that differ only in it must not match. */
    @Test
    void shouldDistinguishKeysThatDifferOnlyInThePagePrefix() {
        PageStore store = PageStore.open(new HeapFileStore(4 << 20), small(new Random(1)));
        BTree tree = store.tree(0);
        ModelTree model = new ModelTree();
        String[] prefixes = {"b/long/common/", "b/long/common/er/", "d/", ""};
        for (String prefix : prefixes) {
            for (int i = 0; i < 1_000; i++) {
                byte[] key = (prefix + i).getBytes(StandardCharsets.UTF_8);
                model.put(tree, key, new byte[i % 5], true);
            }
        }
        Slice slice = new Slice();
        Random random = new Random(2);
        String[] lookalikes = {"b/long/common/", "b/long/commom/", "c/long/common/", "b", "", "b/long/commonner/", "~"};
        for (int i = 0; i < 20_000; i++) {
            byte[] there = (prefixes[random.nextInt(prefixes.length)] + random.nextInt(1_000))
                    .getBytes(StandardCharsets.UTF_8);
            model.get(tree, there);
            String number = random.nextInt(3) == 0 ? "" : "" + random.nextInt(1_100);
            byte[] key = (lookalikes[random.nextInt(lookalikes.length)] + number).getBytes(StandardCharsets.UTF_8);
            model.get(tree, key);
            model.get(tree, there);
            boolean found = tree.seekForPut(new UnsafeBuffer(key), 0, key.length, slice);
            assertEquals(model.entries().containsKey(key), found);
        }
    }

    /** A run of short entries is followed by a long one, and the entries to its right fill most of the page. */
    @Test
    void shouldSplitBeforeLongEntriesWhereARunEndsWithALongOne() {
        PageStore store = PageStore.open(new HeapFileStore(16 << 20), new PageStoreContext());
        ModelTree model = new ModelTree();
        for (int i = 10; i < 29; i++) {
            model.put(store.tree(0), padded("z" + i, 350), new byte[32], false);
        }
        for (int i = 1; i < 8; i++) {
            model.put(store.tree(0), padded("a" + i, 2), new byte[32], false);
        }
        model.put(store.tree(0), padded("a8", 700), new byte[32], false);
        assertEquals(List.of(), PageCheck.check(store).problems());
        model.assertSame(store.tree(0).cursor());
    }

    private static byte[] padded(String text, int length) {
        return (text + ".".repeat(length - text.length())).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldRefuseKeysAndValuesThatAreTooLong() {
        PageStore store = PageStore.open(new HeapFileStore(1 << 20), small(new Random(1)));
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[1 << 20]);
        assertThrows(
                IllegalArgumentException.class,
                () -> store.tree(0).put(bytes, 0, store.keyLengthMax() + 1, bytes, 0, 1, false));
        assertThrows(
                IllegalArgumentException.class,
                () -> store.tree(0).put(bytes, 0, 1, bytes, 0, store.valueLengthMax() + 1, false));
        assertEquals(0, store.tree(0).entryCount());
    }

    private static void run(int seed) {
        Random random = new Random(seed);
        HeapFileStore files = new HeapFileStore(32 << 20);
        PageStoreContext context = small(random);
        PageStore store = PageStore.open(files, context);
        KeySource keys = new KeySource(random, store.keyLengthMax());
        ModelTree[] models = {new ModelTree(), new ModelTree()};
        int removeShare = random.nextInt(60);
        int extentsFrom = seed % 3 * OPERATIONS / 2; // extents are used from the start, from midway, or never
        files.freeBytesReported = seed % 3 == 1 ? 1L << 40 : 0;
        try {
            for (int i = 0; i < OPERATIONS; i++) {
                int tree = random.nextInt(2);
                if (i >= extentsFrom) {
                    store.tree(1).useExtents(ValueSummary.NONE);
                }
                step(random, store.tree(tree), models[tree], keys, removeShare, store.valueLengthMax());
                if (random.nextInt(400) == 0) {
                    store.checkpoint();
                }
                if (random.nextInt(20) == 0) {
                    store.reclaim(1 + random.nextInt(30));
                }
                if (random.nextInt(1000) == 0) {
                    store.checkpoint();
                    store.close();
                    store = PageStore.open(files, context);
                }
                if (i % 500 == 0) {
                    assertEquals(List.of(), PageCheck.check(store).problems());
                }
                removeShare = random.nextInt(700) == 0 ? random.nextInt(100) : removeShare;
            }
            for (int tree = 0; tree < 2; tree++) {
                models[tree].assertSame(store.tree(tree).cursor());
                assertEquals(models[tree].entries().size(), store.tree(tree).entryCount());
            }
            assertEquals(List.of(), PageCheck.check(store).problems());
            store.checkpoint();
            store.close();
            assertEquals(List.of(), PageCheck.check(files, "pages").problems());
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    private static void step(
            Random random, BTree tree, ModelTree model, KeySource keys, int removeShare, int valueLengthMax) {
        byte[] key = keys.next();
        int kind = random.nextInt(100);
        if (kind < removeShare) {
            byte[] near = model.entries().ceilingKey(key);
            model.remove(tree, near == null || random.nextInt(4) == 0 ? key : near);
        } else if (kind < 90) {
            byte[] value = new byte[valueLength(random, valueLengthMax)];
            random.nextBytes(value);
            model.put(tree, key, value, random.nextBoolean());
        } else {
            model.get(tree, key);
            model.count(tree, key, random.nextInt(4) == 0 ? null : keys.next());
            model.walk(tree.cursor(), key, random.nextInt(5));
        }
    }

    private static int valueLength(Random random, int max) {
        return switch (random.nextInt(12)) {
            case 0 -> 0;
            case 1 -> random.nextInt(2000);
            case 2 -> random.nextInt(20) == 0 ? max - random.nextInt(3) : random.nextInt(6000);
            default -> random.nextInt(100);
        };
    }

    static PageStoreContext small(Random random) {
        int block = 512 << random.nextInt(4);
        int region = Math.max(64 * 1024, (block * 64) << random.nextInt(2));
        PageStoreContext context = new PageStoreContext().blockBytes(block).regionBytes(region);
        for (int i = 0; i < PageStoreContext.TREE_COUNT; i++) {
            context.pageBytes(i, Math.min(region / 16, block << random.nextInt(3)));
        }
        return context;
    }
}
