package io.stele.server.config;

import java.math.BigInteger;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/** Integers as Go's flag package reads them: {@code 1_000}, {@code 0x10}, {@code 0b11}, and octal after a 0. */
public final class GoInteger {
    private GoInteger() {}

    public static long parseLong(String text) {
        return parse(text, Long.SIZE).longValue();
    }

    public static int parseInt(String text) {
        return parse(text, Integer.SIZE).intValue();
    }

    private static BigInteger parse(String text, int bits) {
        String digits = text.toLowerCase(Locale.ROOT).replaceFirst("^[+-]", "");
        int radix;
        if (digits.matches("0x(_?[0-9a-f]){1,64}")) {
            radix = 16;
        } else if (digits.matches("0b(_?[01]){1,64}")) {
            radix = 2;
        } else if (digits.matches("0o?(_?[0-7]){1,64}")) {
            radix = 8;
        } else if (digits.matches("[0-9](_?[0-9]){0,64}")) {
            radix = 10;
        } else {
            throw new TypeConversionException("'" + text + "' is not an integer");
        }
        BigInteger value = new BigInteger(digits.replaceAll("^0[xbo]|_", ""), radix);
        value = text.startsWith("-") ? value.negate() : value;
        if (value.bitLength() >= bits) {
            throw new TypeConversionException("'" + text + "' is out of range");
        }
        return value;
    }
}
