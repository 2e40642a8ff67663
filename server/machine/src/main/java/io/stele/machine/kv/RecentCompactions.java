package io.stele.machine.kv;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets a member report the hash that its history had just before each of its last ten compactions, as etcd does. etcd
 * scans the history at every compaction for that. Here a {@link HistoryHash} is a sum, so it is enough to add up the
 * versions that are removed. As in etcd, this is kept in memory only; it is no part of the replicated state.
 */
public final class RecentCompactions {
    private static final int COUNT_MAX = 10;

    private final List<Compaction> compactions = new ArrayList<>();

    /** One compaction. Its hash is of the versions up to its revision that the compaction before it left. */
    static final class Compaction {
        private final long revision;
        private final long previousRevision;
        private long removedSum;

        private Compaction(long revision, long previousRevision) {
            this.revision = revision;
            this.previousRevision = previousRevision;
        }

        long previousRevision() {
            return previousRevision;
        }

        /** The part of the hash whose versions are gone by now. */
        long removedSum() {
            return removedSum;
        }
    }

    public boolean contains(long revision) {
        return find(revision) != null;
    }

    /** Null if there was no recent compaction at this revision. */
    Compaction find(long revision) {
        for (Compaction compaction : compactions) {
            if (compaction.revision == revision) {
                return compaction;
            }
        }
        return null;
    }

    public void onCompacted(long revision, long previousRevision) {
        if (compactions.size() == COUNT_MAX) {
            compactions.remove(0);
        }
        compactions.add(new Compaction(revision, previousRevision));
    }

    /** {@code supersededAt}: the revision of the key's next version; for a tombstone, its own. */
    public void onRemoved(long main, long supersededAt, long hash) {
        for (int i = 0; i < compactions.size(); i++) {
            Compaction compaction = compactions.get(i);
            long previous = compaction.previousRevision;
            boolean wasCompacted = main < previous && supersededAt <= previous;
            if (main <= compaction.revision && !wasCompacted) {
                compaction.removedSum += hash;
            }
        }
    }
}
