package io.stele.server.config;

import java.util.Set;
import picocli.CommandLine.TypeConversionException;

/** Booleans as etcd's flags write them: {@code true}, {@code T}, {@code 1}. */
public final class GoBoolean {
    private static final Set<String> YES = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final Set<String> NO = Set.of("0", "f", "F", "FALSE", "false", "False");

    private GoBoolean() {}

    /** Throws if the text is not a boolean. */
    public static boolean parse(String text) {
        if (!YES.contains(text) && !NO.contains(text)) {
            throw new TypeConversionException("'" + text + "' is neither true nor false");
        }
        return YES.contains(text);
    }
}
