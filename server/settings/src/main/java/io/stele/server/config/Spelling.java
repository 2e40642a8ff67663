package io.stele.server.config;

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
                .filter(candidate -> edits(dashed, candidate) <= editsMax)
                .min(Comparator.comparingInt((String candidate) -> edits(dashed, candidate))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    /** Insertions, deletions, replacements and swaps of neighbours that turn one text into the other. */
    private static int edits(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(replaced, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
