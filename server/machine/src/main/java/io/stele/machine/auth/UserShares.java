package io.stele.machine.auth;

import io.stele.protocol.Budget;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Decides whether a user gets another place in a replicated table, by the rule of the {@link Budget}.
 *
 * <p>The counts are derived from the table, and exist only once it is nearly full. A verdict does not depend on when
 * they were made.
 */
public final class UserShares {
    private final long capacity;
    private final Consumer<Consumer<String>> scan;

    /** Null until a verdict needs them. */
    private Map<String, Long> counts;

    /** {@code scan} reports the user of each entry that has one. */
    public UserShares(long capacity, Consumer<Consumer<String>> scan) {
        this.capacity = capacity;
        this.scan = scan;
    }

    /** Whether the user may add to a table of {@code count} entries. All of them count against the user "". */
    public boolean admits(String user, long count) {
        long free = capacity - count;
        return Budget.room(count, free) > 0 || (!user.isEmpty() && Budget.room(heldBy(user), free) > 0);
    }

    private long heldBy(String user) {
        if (counts == null) {
            Map<String, Long> all = new TreeMap<>();
            scan.accept(holder -> all.merge(holder, 1L, Long::sum));
            counts = all;
        }
        return counts.getOrDefault(user, 0L);
    }

    public void onAdded(String user) {
        if (counts != null) {
            counts.merge(user, 1L, Long::sum);
        }
    }

    public void onRemoved(String user) {
        if (counts != null) {
            counts.computeIfPresent(user, (name, held) -> held == 1 ? null : held - 1);
        }
    }
}
