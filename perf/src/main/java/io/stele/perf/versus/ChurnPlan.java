package io.stele.perf.versus;

import io.stele.perf.load.KeySpace;
import java.time.Duration;
import java.util.Set;

/**
 * What a {@link ChurnSuite} measures.
 *
 * @param keys the keys and values of the uniform row
 * @param history revisions that each compaction keeps
 * @param rate overwrites per second
 * @param interval the time between two compactions
 * @param warmUpCycles unmeasured compactions, each with the overwrites before it
 * @param cycles measured ones
 * @param isNative whether Stele is driven over its own protocol
 */
public record ChurnPlan(
        Set<Row> rows,
        KeySpace keys,
        long history,
        long rate,
        Duration interval,
        int warmUpCycles,
        int cycles,
        boolean isNative) {
    private static final String PREFIX = "bench/";
    private static final int KEY_LENGTH = 32;
    private static final int MIXED_LENGTH_MIN = 100;
    private static final int MIXED_LENGTH_MAX = 200_000;

    /** How keys and value lengths are distributed. */
    public enum Row {
        UNIFORM,
        SKEWED,
        MIXED
    }

    /** So many keys with values of a length in this range. */
    public static KeySpace keys(long count, int valueLengthMin, int valueLengthMax) {
        return KeySpace.hashed(PREFIX, KEY_LENGTH, count, valueLengthMax, 1).withValuesFrom(valueLengthMin);
    }

    KeySpace keysOf(Row row) {
        return switch (row) {
            case UNIFORM -> keys;
            case SKEWED -> keys.skewed();
            case MIXED -> keys(keys.keyCount(), MIXED_LENGTH_MIN, MIXED_LENGTH_MAX);
        };
    }
}
