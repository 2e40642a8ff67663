package io.stele.protocol;

/**
 * Computes the CRC32C of bytes from the checksums of their parts, without reading them.
 *
 * <p>A CRC is a remainder of polynomials over GF(2), so {@code crc(A B) = crc(A) * x^(8 * length(B)) + crc(B)}, where
 * addition is XOR. Polynomials are bit-reflected, like the checksums: bit 31 is the constant term.
 */
public final class Crc32cAlgebra {
    /** Reading fewer bytes than this is about as fast as combining their checksum. */
    public static final int WORTHWHILE_LENGTH = 4096;

    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 0x80000000;

    /** {@code x^PERIOD = 1}, because the polynomial is {@code x + 1} times an irreducible one of degree 31. */
    private static final int PERIOD = Integer.MAX_VALUE;

    private static final int DIGITS = 256;

    private static final long EVERY_FOURTH_BIT = 0x1111_1111_1111_1111L;

    /** The eight highest terms, times {@code x^8}. */
    private static final int[] REMAINDERS = remainders();

    /** {@code x^(8 * digit * 256^place)} at {@code place * DIGITS + digit}. */
    private static final int[] POWERS = powers();

    private Crc32cAlgebra() {}

    /** The checksum of the first bytes followed by the second. */
    public static int concat(int firstCrc, int secondCrc, int secondLength) {
        return shift(firstCrc, secondLength) ^ secondCrc;
    }

    /** The checksum of bytes without their suffix. */
    public static int removeSuffix(int crc, int suffixCrc, int suffixLength) {
        return suffixLength == 0 ? crc : shift(crc ^ suffixCrc, PERIOD - suffixLength);
    }

    /** The checksum of bytes with another prefix, of any length, in front of their last {@code restLength}. */
    public static int replacePrefix(int crc, int oldPrefixCrc, int newPrefixCrc, int restLength) {
        return shift(oldPrefixCrc ^ newPrefixCrc, restLength) ^ crc;
    }

    private static int shift(int crc, int length) {
        int shifted = crc;
        for (int rest = length, row = 0; rest != 0 && shifted != 0; rest >>>= Byte.SIZE, row += DIGITS) {
            shifted = multiply(shifted, POWERS[row + (rest & (DIGITS - 1))]);
        }
        return shifted;
    }

    /** Multiplies every fourth bit of the factors as integers: no carry then reaches the next bit that counts. */
    private static int multiply(int left, int right) {
        long product = 0;
        for (int i = 0; i < 4; i++) {
            long part = Integer.toUnsignedLong(left) & (EVERY_FOURTH_BIT << i);
            for (int j = 0; j < 4; j++) {
                long other = Integer.toUnsignedLong(right) & (EVERY_FOURTH_BIT << j);
                product ^= (part * other) & (EVERY_FOURTH_BIT << ((i + j) & 3));
            }
        }
        int excess = (int) (product << 1);
        for (int i = 0; i < Integer.BYTES; i++) {
            excess = (excess >>> Byte.SIZE) ^ REMAINDERS[excess & (DIGITS - 1)];
        }
        return (int) (product >>> (Integer.SIZE - 1)) ^ excess;
    }

    private static int[] remainders() {
        int[] remainders = new int[DIGITS];
        for (int digit = 0; digit < DIGITS; digit++) {
            int term = digit;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1));
            }
            remainders[digit] = term;
        }
        return remainders;
    }

    private static int[] powers() {
        int[] powers = new int[Integer.BYTES * DIGITS];
        int step = ONE >>> Byte.SIZE;
        for (int row = 0; row < powers.length; row += DIGITS) {
            int power = ONE;
            for (int digit = 0; digit < DIGITS; digit++) {
                powers[row + digit] = power;
                power = multiply(power, step);
            }
            step = power;
        }
        return powers;
    }
}
