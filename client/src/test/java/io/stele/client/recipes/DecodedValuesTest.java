package io.stele.client.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.Bytes;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.KeyValue;
import io.stele.client.WatchEvent;
import io.stele.client.recipes.CacheContents.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A key has its newest good value, however its events are batched or overtaken, and whenever it is read. */
final class DecodedValuesTest {
    private static final String MALFORMED = "x";

    private final Logger logger = Logger.getLogger(DecodedCache.class.getName());
    private final Function<KeyValue, Long> decoder = this::decode;
    private final TreeMap<Bytes, KeyValue> store = new TreeMap<>();
    private final Map<Bytes, Long> lastGood = new TreeMap<>();
    private final List<WatchEvent> undelivered = new ArrayList<>();
    private CacheContents contents = new CacheContents(0);
    private long revision = 1;
    private int decodedCount;
    private int warningCount;

    @BeforeEach
    void countWarnings() {
        logger.setFilter(record -> {
            warningCount++;
            return false;
        });
    }

    @AfterEach
    void stopCounting() {
        logger.setFilter(null);
    }

    private Long decode(KeyValue pair) {
        decodedCount++;
        return Long.valueOf(pair.value().utf8());
    }

    private void put(String name, String value) {
        Bytes key = Bytes.of(name);
        revision++;
        long created = store.containsKey(key) ? store.get(key).createRevision() : revision;
        KeyValue pair = new KeyValue(key, Bytes.of(value), created, revision, 1, 0);
        store.put(key, pair);
        undelivered.add(new WatchEvent(false, pair, null));
        if (!value.equals(MALFORMED)) {
            lastGood.put(key, Long.valueOf(value));
        }
    }

    private void delete(String name) {
        Bytes key = Bytes.of(name);
        if (store.remove(key) != null) {
            lastGood.remove(key);
            undelivered.add(new WatchEvent(true, new KeyValue(key, Bytes.EMPTY, 0, ++revision, 0, 0), null));
        }
    }

    private void deliver() {
        var unused = contents.apply(List.copyOf(undelivered), revision);
        undelivered.clear();
    }

    private void list(long restoreCount) {
        GetResult listed =
                new GetResult(new Header(1, 1, revision, 1), List.copyOf(store.values()), store.size(), false);
        var unused = contents.replace(listed, restoreCount);
        undelivered.clear();
    }

    private Map<Bytes, Object> goodOf(DecodedValues values) {
        return PairMap.of(values.current(decoder).good(), pair -> pair.decoded().orElseThrow());
    }

    @Test
    void shouldKeepEachKeysLastGoodValue() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            store.clear();
            lastGood.clear();
            undelivered.clear();
            contents = new CacheContents(0);
            DecodedValues values = new DecodedValues(contents, decoder);
            for (int step = 0; step < 300; step++) {
                String key = "k" + random.nextInt(2 + seed);
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> put(key, Integer.toString(step));
                    case 3, 4 -> put(key, MALFORMED);
                    case 5 -> delete(key);
                    case 6 -> contents.show(Version.of(PairTree.of(List.copyOf(store.values())), revision, 0));
                    case 7 -> {
                        var unused = values.current(decoder);
                    }
                    case 8 -> deliver();
                    default -> {
                        deliver();
                        check(values, Bytes.of(key), "seed " + seed + ", step " + step);
                    }
                }
            }
        }
    }

    private void check(DecodedValues values, Bytes key, String where) {
        CachedPair shown = contents.shown().tree().find(key);
        CachedPair found = shown == null ? null : values.find(shown, decoder);
        assertEquals(lastGood.get(key), found == null ? null : found.decoded().orElseThrow(), where);
        assertEquals(lastGood, goodOf(values), where);
        Set<Bytes> malformed = store.values().stream()
                .filter(pair -> pair.value().utf8().equals(MALFORMED))
                .map(KeyValue::key)
                .collect(Collectors.toSet());
        assertEquals(
                malformed,
                PairMap.of(values.current(decoder).malformed(), CachedPair::pair)
                        .keySet(),
                where);
    }

    @Test
    void shouldDecodeAndReportOnlyWhatHasChanged() {
        for (int i = 0; i < 100; i++) {
            put("k" + i, "1");
        }
        list(0);
        DecodedValues values = new DecodedValues(contents, decoder);
        decodedCount = 0;
        for (int i = 2; i < 10; i++) {
            put("k1", Integer.toString(i));
        }
        put("k2", MALFORMED);
        deliver();
        assertEquals(lastGood, goodOf(values));
        list(0);
        assertEquals(lastGood, goodOf(values));

        assertEquals(2, decodedCount);
        assertEquals(1, warningCount);
    }

    @Test
    void shouldKeepAGoodValueThroughACompactionButNotThroughARestore() {
        DecodedValues values = new DecodedValues(contents, decoder);
        put("k", "1");
        deliver();
        put("k", MALFORMED);
        list(0);
        assertEquals(Map.of(Bytes.of("k"), 1L), goodOf(values));

        put("k", "2");
        deliver();
        put("k", MALFORMED);
        list(1);
        assertEquals(Map.of(), goodOf(values));
    }
}
