package io.stele.protocol;

import java.util.Optional;

/** Integers and booleans as Go's {@code strconv} reads them, and so the flags of etcd and etcdctl. */
public final class GoLiteral {
    private GoLiteral() {}

    /** Empty if the text is not a boolean. */
    public static Optional<Boolean> parseBoolean(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> Optional.of(true);
            case "0", "f", "F", "false", "FALSE", "False" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /**
     * With radix 0, the prefix 0x, 0b, 0o or 0 selects the radix, and an underscore may separate digits.
     *
     * @throws NumberFormatException if the text is not an integer
     * @throws ArithmeticException if the integer needs more than 64 bits
     */
    public static long parseLong(String text, int radix) {
        boolean isNegative = text.startsWith("-");
        String digits = isNegative || text.startsWith("+") ? text.substring(1) : text;
        int base = radix == 0 ? impliedRadix(digits) : radix;
        if (radix == 0 && !digits.startsWith("_") && !digits.endsWith("_") && !digits.contains("__")) {
            digits = digits.replaceAll("^0[xXbBoO]|_", "");
        }
        if (digits.isEmpty() || digits.chars().anyMatch(digit -> digit >= 0x80 || Character.digit(digit, base) < 0)) {
            throw new NumberFormatException("invalid syntax");
        }
        try {
            return Long.parseLong(isNegative ? "-" + digits : digits, base);
        } catch (NumberFormatException e) {
            throw new ArithmeticException("value out of range");
        }
    }

    private static int impliedRadix(String digits) {
        if (digits.length() < 2 || digits.charAt(0) != '0') {
            return 10;
        }
        return switch (digits.charAt(1)) {
            case 'x', 'X' -> 16;
            case 'b', 'B' -> 2;
            default -> 8;
        };
    }
}
