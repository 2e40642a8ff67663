package io.stele.storage.page.space;

/** Numbers by index, initially 0. Finds the first one that reaches a minimum in logarithmic time. */
public final class MaxTree {
    /** A binary heap of maxima; the second half holds the numbers. */
    private int[] nodes = new int[2];

    public void set(int index, int value) {
        while (index >= nodes.length / 2) {
            grow();
        }
        int node = nodes.length / 2 + index;
        nodes[node] = value;
        for (node /= 2; node > 0; node /= 2) {
            nodes[node] = Math.max(nodes[2 * node], nodes[2 * node + 1]);
        }
    }

    /** The lowest index whose number is at least {@code min}, which is positive; or -1. */
    public int firstAtLeast(int min) {
        if (nodes[1] < min) {
            return -1;
        }
        int node = 1;
        while (node < nodes.length / 2) {
            node = nodes[2 * node] >= min ? 2 * node : 2 * node + 1;
        }
        return node - nodes.length / 2;
    }

    private void grow() {
        int count = nodes.length / 2;
        int[] grown = new int[4 * count];
        System.arraycopy(nodes, count, grown, 2 * count, count);
        for (int node = 2 * count - 1; node > 0; node--) {
            grown[node] = Math.max(grown[2 * node], grown[2 * node + 1]);
        }
        nodes = grown;
    }
}
