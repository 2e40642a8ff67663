package io.stele.backup.agent;

import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import java.io.IOException;
import java.util.List;

/**
 * Lets only one of the members that share a destination begin a series, without a lock.
 *
 * <ol>
 *   <li>A member creates a series with only an owner mark, and then lists the destination again.
 *   <li>It begins the log if that listing shows no other empty series whose owner mark is running.
 *   <li>Otherwise the member whose series has the higher name withdraws, and the other waits for that.
 * </ol>
 *
 * <p>Each writes before it lists, so of two members at least one sees the other.
 */
final class SeriesStart {
    private final AgentContext context;
    private final BackupStore store;
    private final Ownership ownership;
    private short nonce;

    /** Its name is used again after a failure, because its remains may be undeletable. */
    private Series proposed;

    private boolean isTaken;

    SeriesStart(AgentContext context, Ownership ownership, long seed) {
        this.context = context;
        this.ownership = ownership;
        store = context.store();
        nonce = (short) Long.hashCode(seed);
    }

    /** Whether this member owns a series that has no log yet. */
    boolean isTaken() {
        return isTaken;
    }

    /**
     * Takes the next step. Returns the series whose log this member may begin now, or null.
     *
     * @param empty the series without a log, from this poll's listing
     * @param index for the name of a new series
     */
    SeriesTail advance(List<SeriesTail> empty, long index, boolean isFork, long nowMs, long nowNs) throws IOException {
        List<String> rivals = empty.stream()
                .filter(tail -> !tail.series.equals(proposed) && !tail.ownerWatch.hasLapsed())
                .map(tail -> tail.series.name())
                .toList();
        if (proposed != null
                && (proposed.isFork() != isFork
                        || rivals.stream().anyMatch(name -> name.compareTo(proposed.name()) < 0))) {
            withdraw();
            return null;
        }
        if (proposed == null && !rivals.isEmpty()) {
            return null;
        }
        if (proposed == null) {
            proposed = Series.of(store, context.clusterId(), nowMs, index, nonce++, isFork);
        }
        if (!isTaken || !rivals.isEmpty()) {
            store.createDirectory(proposed.name());
            ownership.takeNew(proposed, nowNs);
            isTaken = true;
            return null;
        }
        for (SeriesTail tail : empty) {
            if (tail.series.equals(proposed) && tail.ownerWatch.ownerMark() != null) {
                return tail;
            }
        }
        isTaken = false;
        throw new IOException(
                store.describe(proposed.ownerMarkPath()) + " was written, but does not exist or is damaged");
    }

    /** The member now uses a series: the proposed one, or another. */
    void onChosen(Series chosen) throws IOException {
        if (proposed != null && !proposed.equals(chosen)) {
            withdraw();
        }
        proposed = null;
        isTaken = false;
    }

    private void withdraw() throws IOException {
        Series withdrawn = proposed;
        proposed = null;
        isTaken = false;
        store.delete(withdrawn.ownerMarkPath());
        store.delete(withdrawn.name());
    }
}
