package io.stele.machine.range;

/**
 * The row budget that all sorted reads in progress share. A limit per read would not bound memory, as there may be a
 * thousand of them.
 */
public final class SortBudget {
    private final int rowsMax;
    private int free;
    private boolean hasRefused;

    public SortBudget(int rowsMax) {
        this.rowsMax = rowsMax;
        free = rowsMax;
    }

    /** Takes one row from the budget; false if it is exhausted. */
    public boolean take() {
        if (free == 0) {
            hasRefused = true;
            return false;
        }
        free--;
        return true;
    }

    public void giveBack(int rows) {
        free += rows;
    }

    /** The memory that the taken rows need, without the slack of their buffers. */
    public long takenBytes() {
        return (long) (rowsMax - free) * SortedRows.BYTES_PER_ROW;
    }

    /** Whether a row was refused since the last call. */
    public boolean takeRefusal() {
        boolean result = hasRefused;
        hasRefused = false;
        return result;
    }
}
