package io.stele.protocol;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.UnaryOperator;

/** Durations as the flags of etcd and etcdctl write them: {@code 300ms}, {@code 1.5h}, {@code 2h45m}. */
public final class GoDuration {
    /** Far more than any duration needs. Parsing a longer number takes quadratic time. */
    private static final int LENGTH_MAX = 256;

    private GoDuration() {}

    /** Nanoseconds; negative if the text is malformed, negative or longer than 292 years. */
    public static long parseNs(String text) {
        return text.startsWith("-") ? -1 : parseNsOrZero(text);
    }

    /** Like {@link #parseNs}, but 0 for a negative duration, with which etcd's flags turn something off. */
    public static long parseNsOrZero(String text) {
        try {
            return Math.max(0, parseSignedNs(text, UnaryOperator.identity()));
        } catch (IllegalArgumentException e) {
            return -1;
        }
    }

    /** Throws IllegalArgumentException with Go's error text, in which {@code quote} presents the input. */
    public static long parseSignedNs(String text, UnaryOperator<String> quote) {
        if (text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException("time: invalid duration: longer than " + LENGTH_MAX + " characters");
        }
        boolean isNegative = text.startsWith("-");
        String rest = isNegative || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return 0;
        }
        BigInteger total = BigInteger.ZERO;
        do {
            String number = rest.substring(0, numberEnd(rest));
            String unit = rest.substring(number.length(), unitEnd(rest, number.length()));
            if (number.isEmpty() || number.equals(".")) {
                throw new IllegalArgumentException("time: invalid duration " + quote.apply(text));
            }
            if (unitNs(unit) == 0) {
                String problem = unit.isEmpty() ? "missing unit" : "unknown unit " + quote.apply(unit);
                throw new IllegalArgumentException("time: " + problem + " in duration " + quote.apply(text));
            }
            total = total.add(new BigDecimal(number)
                    .multiply(BigDecimal.valueOf(unitNs(unit)))
                    .toBigInteger());
            rest = rest.substring(number.length() + unit.length());
        } while (!rest.isEmpty());
        if (total.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException("time: invalid duration " + quote.apply(text));
        }
        return isNegative ? -total.longValue() : total.longValue();
    }

    /** 0 for an unknown unit. */
    private static long unitNs(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "µs", "μs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "h" -> 3_600_000_000_000L;
            default -> 0;
        };
    }

    private static int numberEnd(String text) {
        int whole = digitsEnd(text, 0);
        return whole < text.length() && text.charAt(whole) == '.' ? digitsEnd(text, whole + 1) : whole;
    }

    private static int digitsEnd(String text, int from) {
        int at = from;
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static int unitEnd(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) != '.' && !isDigit(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
