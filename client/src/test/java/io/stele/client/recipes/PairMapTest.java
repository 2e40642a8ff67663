package io.stele.client.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the cache's map, and views of views of it, with a {@link TreeMap}. */
final class PairMapTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private Bytes key() {
        return Bytes.of(new byte[] {(byte) (4 * random.nextInt(64))});
    }

    @Test
    @Tag("slow")
    void shouldActLikeATreeMapAndNeverChange() {
        TreeMap<Bytes, KeyValue> model = new TreeMap<>();
        PairTree tree = PairTree.EMPTY;
        for (int step = 0; step < 1000; step++) {
            var expected = new TreeMap<>(model);
            var before = PairMap.of(tree, CachedPair::pair);
            KeyValue pair = new KeyValue(key(), Bytes.EMPTY, 0, step, 0, 0);
            if (random.nextBoolean()) {
                model.put(pair.key(), pair);
                tree = step % 50 == 0 ? PairTree.of(List.copyOf(model.values())) : tree.with(pair);
            } else {
                model.remove(pair.key());
                tree = tree.without(pair.key());
            }
            compare(expected, before, 4);
        }
    }

    private void compare(NavigableMap<Bytes, KeyValue> expected, NavigableMap<Bytes, KeyValue> actual, int depth) {
        Bytes key = key();
        assertEquals(answers(expected, key), answers(actual, key));
        if (depth > 0) {
            List<Bytes> ends = new ArrayList<>(List.of(key, key()));
            ends.sort(expected.comparator());
            boolean hasStart = random.nextBoolean();
            boolean hasEnd = random.nextBoolean();
            UnaryOperator<NavigableMap<Bytes, KeyValue>> view = switch (random.nextInt(4)) {
                case 0 -> map -> map.headMap(key, hasEnd);
                case 1 -> map -> map.tailMap(key, hasStart);
                case 2 -> map -> map.subMap(ends.get(0), hasStart, ends.get(1), hasEnd);
                default -> NavigableMap::descendingMap;
            };
            compare(new TreeMap<>(view.apply(expected)), view.apply(actual), depth - 1);
        }
    }

    private static List<Object> answers(NavigableMap<Bytes, KeyValue> map, Bytes key) {
        return Arrays.asList(
                map,
                map.toString(),
                List.copyOf(map.values()),
                List.copyOf(map.descendingKeySet().tailSet(key)),
                map.get(key),
                map.lowerEntry(key),
                map.floorKey(key),
                map.ceilingEntry(key),
                map.navigableKeySet().higher(key),
                map.firstEntry(),
                map.lastEntry());
    }

    /** Without rotations, the recursion would overflow the stack. */
    @Test
    void shouldStayBalancedUnderOrderedKeys() {
        PairTree tree = PairTree.EMPTY;
        for (int i = 0; i < 50_000; i++) {
            tree = tree.with(new KeyValue(Bytes.of("k" + (500_000 + (i % 2 == 0 ? i : -i))), Bytes.EMPTY, 0, 0, 0, 0));
        }
        assertEquals(50_000, tree.size);
    }
}
