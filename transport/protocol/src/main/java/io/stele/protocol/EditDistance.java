package io.stele.protocol;

/** How far a misspelt command or setting is from a valid one. */
public final class EditDistance {
    private EditDistance() {}

    /**
     * The fewest insertions, deletions and replacements that turn one text into the other.
     *
     * @param swapCost how many edits a swap of two adjacent characters counts as: 1 or 2
     */
    public static int of(String a, String b, int swapCost) {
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
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + swapCost);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
