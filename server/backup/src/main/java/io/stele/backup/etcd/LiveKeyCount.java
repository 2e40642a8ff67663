package io.stele.backup.etcd;

import io.stele.machine.history.HistoryImport.Version;
import io.stele.machine.record.StateDigest;
import org.agrona.collections.LongHashSet;

/**
 * Counts the live keys of an etcd database in bounded memory. After the compact revision the history is complete, so a
 * first version adds a key and a tombstone removes one. Before a finished compaction, each key has one record. Only the
 * keys in between need a set; if it would be too large, they are counted in several passes, a share of them in each.
 */
final class LiveKeyCount {
    private static final int SET_SIZE_MAX = 1_000_000;

    private final long finishedRevision;
    private final long compactRevision;
    private final int setSizeMax;
    private final LongHashSet live = new LongHashSet();
    private long count;
    private long undecidedCount;
    private final long revision;

    LiveKeyCount(EtcdDatabase database) {
        this(database, SET_SIZE_MAX);
    }

    LiveKeyCount(EtcdDatabase database, int setSizeMax) {
        this.setSizeMax = setSizeMax;
        compactRevision = database.compactRevision();
        finishedRevision = database.isCompactionFinished() ? compactRevision : 0;
        revision = database.versions(this::add);
        if (undecidedCount <= setSizeMax) {
            count += live.size();
            return;
        }
        long shareCount = undecidedCount / setSizeMax + 1;
        for (long share = 0; share < shareCount; share++) {
            count += countShare(database, share, shareCount);
        }
    }

    long count() {
        return count;
    }

    long revision() {
        return revision;
    }

    private void add(Version version) {
        if (isUndecided(version)) {
            if (++undecidedCount <= setSizeMax) {
                track(version);
            }
        } else if (version.main() < finishedRevision) {
            count += version.version() == 0 ? 0 : 1;
        } else if (version.version() <= 1) {
            count += version.version() == 0 ? -1 : 1;
        }
    }

    private int countShare(EtcdDatabase database, long share, long shareCount) {
        live.clear();
        database.versions(version -> {
            if (isUndecided(version) && Math.floorMod(hash(version), shareCount) == share) {
                track(version);
            }
        });
        return live.size();
    }

    private boolean isUndecided(Version version) {
        return version.main() >= finishedRevision && version.main() <= compactRevision;
    }

    private void track(Version version) {
        if (version.version() == 0) {
            live.remove(hash(version));
        } else {
            live.add(hash(version));
        }
    }

    private static long hash(Version version) {
        return StateDigest.hash(0, version.key(), 0, version.key().capacity());
    }
}
