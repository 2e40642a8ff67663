package io.stele.machine.kv;

/**
 * The row budget that all sorted reads in progress share. A limit per read would not bound memory, as there may be a
 * thousand of them.
 */
public final class SortBudget {
    private int free;

    public SortBudget(int rowsMax) {
        free = rowsMax;
    }

    /** Takes one row from the budget; false if it is exhausted. */
    public boolean take() {
        if (free == 0) {
            return false;
        }
        free--;
        return true;
    }

    public void giveBack(int rows) {
        free += rows;
    }
}
