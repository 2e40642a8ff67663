package io.stele.transport;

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

    private static int multiply(int left, int right) {
        int product = 0;
        int term = right;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            product ^= term & ((left << bit) >> (Integer.SIZE - 1));
            term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1));
        }
        return product;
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
