package io.stele.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LoadKeysTest {
    private final LoadKeys keys = new LoadKeys("k/", 8, 1000, 10, 1);

    private String key(long number) {
        byte[] key = keys.newKey();
        keys.number(key, number);
        return new String(key, StandardCharsets.US_ASCII);
    }

    @Test
    void shouldPadNumbersSoThatKeysSortAsNumbersDo() {
        assertEquals("k/000000", key(0));
        assertEquals("k/000042", key(42));
        assertEquals("k/000999", key(999));
    }

    @Test
    void shouldWriteAKeyOverTheOneBefore() {
        byte[] key = keys.newKey();
        keys.number(key, 999);
        keys.number(key, 7);
        assertEquals("k/000007", new String(key, StandardCharsets.US_ASCII));
    }

    @Test
    void shouldBoundItsRangeByItsPrefix() {
        assertEquals("k/\0", new String(keys.from(), StandardCharsets.US_ASCII));
        assertEquals("k0", new String(keys.to(), StandardCharsets.US_ASCII));
    }

    @Test
    void shouldOfferWholeValuesAtEveryOffset() {
        SplittableRandom random = new SplittableRandom(5);
        for (int i = 0; i < 1000; i++) {
            int offset = keys.valueOffset(random.nextLong());
            assertTrue(offset >= 0 && offset + keys.valueLength() <= keys.values().length);
        }
        assertTrue(!Arrays.equals(Arrays.copyOfRange(keys.values(), 0, 10), Arrays.copyOfRange(keys.values(), 10, 20)));
    }

    @Test
    void shouldSplitIntoOneOfTenAndTheOthers() {
        LoadKeys kept = keys.oneOf(10);
        LoadKeys others = keys.allButOneOf(10);
        assertEquals(100, kept.keyCount());
        assertEquals(900, others.keyCount());
        Set<String> all = new HashSet<>();
        for (LoadKeys part : List.of(kept, others)) {
            byte[] key = part.newKey();
            for (long n = 0; n < part.keyCount(); n++) {
                part.number(key, n);
                assertTrue(all.add(new String(key, StandardCharsets.US_ASCII)));
                assertEquals(part == kept, key[key.length - 1] == '0');
            }
        }
        assertEquals(1000, all.size());
        assertTrue(all.contains(key(0)) && all.contains(key(999)));
        assertThrows(IllegalArgumentException.class, () -> keys.oneOf(3));
    }

    @Test
    void shouldRefuseKeysTooShortForTheirNumbers() {
        assertEquals(5, LoadKeys.lengthNeeded("k/", 1000));
        assertEquals(6, LoadKeys.lengthNeeded("k/", 1001));
        assertThrows(IllegalArgumentException.class, () -> new LoadKeys("k/", 4, 1000, 10, 1));
    }

    @Test
    void shouldSpreadHashedKeysEvenlyWithoutRepeatingOne() {
        LoadKeys keys = LoadKeys.hashed("k/", 20, 16_000, 1, 1);
        Set<String> seen = new HashSet<>();
        int[] countByFirstDigit = new int[16];
        byte[] key = keys.newKey();
        for (int n = 0; n < keys.keyCount(); n++) {
            keys.number(key, n);
            assertTrue(seen.add(new String(key, StandardCharsets.US_ASCII)));
            countByFirstDigit[Character.digit(key[2], 16)]++;
        }
        for (int count : countByFirstDigit) {
            assertEquals(1000, count, 150);
        }
    }

    @Test
    void shouldChooseSkewedKeysAndMixedLengthsByTheirLogarithm() {
        LoadKeys varied =
                new LoadKeys("k/", 8, 9999, 100_000, 1).withValuesFrom(10).skewed();
        SplittableRandom random = new SplittableRandom(1);
        int[] keyDigits = new int[4];
        int[] lengthDigits = new int[4];
        for (int i = 0; i < 40_000; i++) {
            long drawn = random.nextLong();
            keyDigits[Long.toString(varied.pick(drawn) + 1).length() - 1]++;
            lengthDigits[Integer.toString(varied.pickValueLength(drawn)).length() - 2]++;
        }
        for (int i = 0; i < 4; i++) {
            assertEquals(10_000, keyDigits[i], 500);
            assertEquals(10_000, lengthDigits[i], 500);
        }
    }
}
