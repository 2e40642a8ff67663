package io.stele.perf.load;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Keys {@code <prefix><zero-padded number>}, all of one length, and the bytes of their values.
 *
 * <p>Values are windows into one block of random bytes, so that no store can compress or deduplicate them and no
 * operation copies or fills anything.
 */
public final class LoadKeys {
    private static final int BLOCK_LENGTH = 1 << 20;
    private static final int HASH_DIGITS = 16;

    private final byte[] prefix;
    private final byte[] end;
    private final int keyLength;
    private final long keyCount;
    private final int valueLength;
    private final byte[] values;
    private final boolean isHashed;
    private final boolean isSkewed;
    private final int valueLengthMin;

    // Key n is number n / part * whole + first + n % part: all keys where whole and part are 1.
    private final long whole;
    private final long first;
    private final long part;

    public LoadKeys(String prefix, int keyLength, long keyCount, int valueLength, long seed) {
        this(prefix, keyLength, keyCount, valueLength, seed, false);
    }

    private LoadKeys(String prefix, int keyLength, long keyCount, int valueLength, long seed, boolean isHashed) {
        int needed = isHashed ? prefix.length() + HASH_DIGITS : lengthNeeded(prefix, keyCount);
        if (keyLength < needed) {
            throw new IllegalArgumentException("keys of " + keyLength + " bytes cannot hold " + needed);
        }
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
        this.end = this.prefix.clone();
        this.end[end.length - 1]++; // a prefix is ASCII: its last byte never wraps
        this.keyLength = keyLength;
        this.keyCount = keyCount;
        this.valueLength = valueLength;
        this.values = new byte[BLOCK_LENGTH + valueLength];
        new SplittableRandom(seed).nextBytes(values);
        this.isHashed = isHashed;
        this.isSkewed = false;
        this.valueLengthMin = valueLength;
        this.whole = 1;
        this.first = 0;
        this.part = 1;
    }

    private LoadKeys(LoadKeys all, long whole, long first, long part, boolean isSkewed, int valueLengthMin) {
        if (all.whole != 1 || all.keyCount % whole != 0) {
            throw new IllegalArgumentException(all.keyCount + " keys do not divide by " + whole);
        }
        this.prefix = all.prefix;
        this.end = all.end;
        this.keyLength = all.keyLength;
        this.keyCount = all.keyCount / whole * part;
        this.valueLength = all.valueLength;
        this.values = all.values;
        this.isHashed = all.isHashed;
        this.isSkewed = isSkewed;
        this.valueLengthMin = valueLengthMin;
        this.whole = whole;
        this.first = first;
        this.part = part;
    }

    /** Keys with a hexadecimal hash of their number after the prefix: distinct, and in random order when loaded. */
    public static LoadKeys hashed(String prefix, int keyLength, long keyCount, int valueLength, long seed) {
        return new LoadKeys(prefix, keyLength, keyCount, valueLength, seed, true);
    }

    /** One key of every {@code n}, the first. Its range is still that of all keys. */
    public LoadKeys oneOf(int n) {
        return new LoadKeys(this, n, 0, 1, isSkewed, valueLengthMin);
    }

    /** The keys that {@link #oneOf} leaves out. */
    public LoadKeys allButOneOf(int n) {
        return new LoadKeys(this, n, 1, n - 1, isSkewed, valueLengthMin);
    }

    /** Random loads choose key n with a probability of about 1/n, as in Zipf's law. */
    public LoadKeys skewed() {
        return new LoadKeys(this, 1, 0, 1, true, valueLengthMin);
    }

    /** Values have any length from this one, at least 1, to {@link #valueLength()}; each doubling is equally likely. */
    public LoadKeys withValuesFrom(int lengthMin) {
        return new LoadKeys(this, 1, 0, 1, isSkewed, lengthMin);
    }

    /** The number of a key, from any random number. */
    long pick(long random) {
        return isSkewed
                ? Math.min(keyCount, (long) Math.pow((double) keyCount + 1, fraction(random))) - 1
                : Long.remainderUnsigned(random, keyCount);
    }

    /** The length of a value, from any random number. */
    int pickValueLength(long random) {
        return valueLengthMin == valueLength
                ? valueLength
                : (int) (valueLengthMin * Math.pow((double) valueLength / valueLengthMin, fraction(mix(random))));
    }

    static double fraction(long random) {
        return (double) (random >>> 11) * 0x1.0p-53;
    }

    /** The shortest key that holds the prefix and every number. */
    public static int lengthNeeded(String prefix, long keyCount) {
        return prefix.length() + Long.toString(Math.max(0, keyCount - 1)).length();
    }

    public byte[] newKey() {
        return Arrays.copyOf(prefix, keyLength);
    }

    /** Writes the number of a key over the one that {@code key} holds. */
    public void number(byte[] key, long number) {
        assert number >= 0 && number < keyCount : number;
        long rest = number / part * whole + first + number % part;
        int digitsFrom = prefix.length;
        if (isHashed) {
            for (long hash = mix(rest); digitsFrom < prefix.length + HASH_DIGITS; hash <<= 4) {
                key[digitsFrom++] = (byte) Character.forDigit((int) (hash >>> 60), 16);
            }
        }
        for (int i = keyLength - 1; i >= digitsFrom; i--) {
            key[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }

    /** The output function of SplitMix64, a permutation of all longs. */
    static long mix(long number) {
        long z = (number ^ (number >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    public int keyLength() {
        return keyLength;
    }

    public long keyCount() {
        return keyCount;
    }

    /** The range begins after the prefix itself, which is the key that marks the run. */
    public byte[] from() {
        return Arrays.copyOf(prefix, prefix.length + 1);
    }

    /** A regular expression for what follows the prefix in numbered keys and in their locks. */
    public static String shape(int digits) {
        return "\\d{" + digits + "}L?";
    }

    static byte[] lockOf(byte[] key) {
        byte[] lock = Arrays.copyOf(key, key.length + 1);
        lock[key.length] = 'L';
        return lock;
    }

    public byte[] to() {
        return end;
    }

    public byte[] values() {
        return values;
    }

    public int valueLength() {
        return valueLength;
    }

    /** Where in {@link #values()} a value starts, from any random number. */
    public int valueOffset(long random) {
        return (int) (random & (BLOCK_LENGTH - 1));
    }
}
