package io.stele.server.config;

import io.stele.protocol.EditDistance;
import java.util.Collection;
import java.util.Comparator;

/** Finds the name that a misspelt one stands for. */
final class Spelling {
    private static final int LENGTH_MAX = 100;

    private Spelling() {}

    /** The nearest candidate within {@code editsMax} edits; null if there is none. An underscore counts as a dash. */
    static String nearest(String name, Collection<String> candidates, int editsMax) {
        if (name.length() > LENGTH_MAX) {
            return null;
        }
        String dashed = name.replace('_', '-');
        return candidates.stream()
                .filter(candidate -> Math.abs(dashed.length() - candidate.length()) <= editsMax)
                .filter(candidate -> edits(dashed, candidate) <= editsMax)
                .min(Comparator.comparingInt((String candidate) -> edits(dashed, candidate))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    private static int edits(String a, String b) {
        return EditDistance.of(a, b, 1);
    }
}
