package io.stele.perf.option;

import java.util.List;

/** Refuses wrong options with an {@link IllegalArgumentException}, whose message is the line to show. */
public final class Usage {
    private Usage() {}

    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    public static void between(String name, long number, long lowest, long highest) {
        require(
                number >= lowest && number <= highest,
                name + " must be "
                        + (highest == Long.MAX_VALUE ? lowest + " or more" : "between " + lowest + " and " + highest)
                        + ", not " + number);
    }

    public static void oneOf(String name, String value, List<String> choices) {
        int last = choices.size() - 1;
        String others = last == 0 ? "" : String.join(", ", choices.subList(0, last)) + " or ";
        require(choices.contains(value), name + " must be " + others + choices.get(last) + ", not '" + value + "'");
    }

    public static void prefix(String name, String prefix) {
        require(prefix.matches("[!-~]+"), name + " must be printable ASCII without spaces");
    }
}
