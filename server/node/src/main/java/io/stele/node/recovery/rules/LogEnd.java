package io.stele.node.recovery.rules;

import java.util.List;
import java.util.function.Function;

/**
 * The last entry on a member's disk, and the one rule by which every recovery compares survivors: the later term wins,
 * and then the higher index.
 *
 * <p>A log is a prefix of the log of its last term's leader, which had all earlier committed entries.
 * So the newest log has every committed entry that any of the compared logs has. That also holds for a learner, an old
 * image and a WAL that was cut, for which only the remaining entries count. The commit index proves nothing: a member
 * may not have learned it, or may have forgotten it in a restart.
 */
public record LogEnd(long term, long index) {
    /** The end of a log that never had an entry. */
    public static final LogEnd EMPTY = new LogEnd(0, 0);

    public boolean isNewerThan(LogEnd other) {
        return term == other.term ? index > other.index : term > other.term;
    }

    /** The survivor with the newest log, and of equals the first. There must be one. */
    public static <T> T newest(List<T> survivors, Function<T, LogEnd> log) {
        T newest = survivors.get(0);
        for (T survivor : survivors) {
            if (log.apply(survivor).isNewerThan(log.apply(newest))) {
                newest = survivor;
            }
        }
        return newest;
    }

    @Override
    public String toString() {
        return "term " + term + ", index " + index;
    }
}
