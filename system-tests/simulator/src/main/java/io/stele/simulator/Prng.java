package io.stele.simulator;

import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;

/**
 * The PRNG of a run. It hashes (seed, kind of decision, stream, decision number) instead of drawing from one sequence,
 * so adding or removing a decision does not shift any other.
 */
public final class Prng {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final long seed;
    private final EnumMap<Decision, Long> counters = new EnumMap<>(Decision.class);

    public Prng(long seed) {
        this.seed = seed;
    }

    public long seed() {
        return seed;
    }

    /** The random number for one decision. */
    public static long hash(long seed, Decision kind, long stream, long number) {
        long hash = mix(seed + GOLDEN * kind.salt);
        hash = mix(hash ^ (stream + 1) * 0xD6E8FEB86659FD93L);
        return mix(hash ^ number * 0xC2B2AE3D27D4EB4FL);
    }

    /** The next number of a kind. */
    public long next(Decision kind) {
        return hash(seed, kind, 0, counters.merge(kind, 1L, Long::sum) - 1);
    }

    /** The next number of a kind, in {@code [0, bound)}. */
    public int next(Decision kind, int bound) {
        return (int) Long.remainderUnsigned(next(kind), bound);
    }

    /** A separate generator for a consumer that needs many numbers. */
    public SplittableRandom stream(Decision kind, long stream, long number) {
        return new SplittableRandom(hash(seed, kind, stream, number));
    }

    /** A separate generator for the choice with this name. */
    public SplittableRandom stream(Decision kind, String name) {
        return stream(kind, name.hashCode(), -1);
    }

    /** A number between {@code low} and {@code high} whose logarithm is uniformly distributed. */
    public static long logUniform(SplittableRandom random, long low, long high) {
        double lowest = Math.log((double) low);
        double value = Math.exp(lowest + random.nextDouble() * (Math.log((double) high + 1) - lowest));
        return Math.min(high, Math.max(low, (long) value));
    }

    /** A choice, with a probability in proportion to its weight. {@code below} draws a number below a bound. */
    public static <T> T weighted(Map<T, Integer> weights, IntUnaryOperator below) {
        int at = below.applyAsInt(
                weights.values().stream().mapToInt(Integer::intValue).sum());
        for (Map.Entry<T, Integer> choice : weights.entrySet()) {
            at -= choice.getValue();
            if (at < 0) {
                return choice.getKey();
            }
        }
        throw new AssertionError("the number is not below the sum of the weights");
    }

    private static long mix(long value) {
        long a = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        long b = (a ^ (a >>> 27)) * 0x94D049BB133111EBL;
        return b ^ (b >>> 31);
    }
}
