package io.stele.server.config;

import io.stele.protocol.GoLiteral;
import picocli.CommandLine.TypeConversionException;

/** Converts the values of flags for picocli, in the syntax of etcd's flags: see {@link GoLiteral}. */
public final class FlagValues {
    private FlagValues() {}

    public static boolean parseBoolean(String text) {
        return GoLiteral.parseBoolean(text)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is neither true nor false"));
    }

    /** Unlike Go, reads {@code 090} as decimal, since it cannot be octal. */
    public static long parseLong(String text) {
        try {
            return GoLiteral.parseLong(text.replaceFirst("^([+-]?)(0_?){1,64}(?=[0-9_]*[89])", "$1"), 0);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not an integer");
        } catch (ArithmeticException e) {
            throw outOfRange(text);
        }
    }

    public static int parseInt(String text) {
        long value = parseLong(text);
        if (value != (int) value) {
            throw outOfRange(text);
        }
        return (int) value;
    }

    private static TypeConversionException outOfRange(String text) {
        return new TypeConversionException("'" + text + "' is out of range");
    }
}
