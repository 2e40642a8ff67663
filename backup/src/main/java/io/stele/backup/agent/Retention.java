package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Deletes expired files, a few at a time. The newest snapshot and the log after it are never deleted. */
final class Retention {
    /** Between two segments, so that a slow destination does not delay the next one for long. */
    private static final int DELETIONS_PER_PASS = 256;

    /** Another member's partial file is abandoned after this time. */
    private static final long PARTIAL_MS_MAX = TimeUnit.HOURS.toMillis(24);

    private final AgentContext context;
    private final BackupStore store;
    private final long memberId;
    private BackupFile cleanedBefore;
    private int deletionsLeft;

    Retention(AgentContext context, long memberId) {
        this.context = context;
        store = context.store();
        this.memberId = memberId;
    }

    /** Deletes what crashes left behind. {@code openPath} is being written by this member, or is null. */
    void deletePartials(SeriesTail tail, String openPath, long nowMs) throws IOException {
        for (Series.Partial partial : tail.listing().partials()) {
            boolean isAbandoned = partial.memberId() == memberId || nowMs - partial.timeMs() > PARTIAL_MS_MAX;
            if (isAbandoned && !partial.path().equals(openPath)) {
                store.delete(partial.path());
            }
        }
    }

    /** Trims this member's series, and deletes the others that it has succeeded once they have expired. */
    void deleteExpired(SeriesTail own, List<SeriesTail> all, long nowMs) throws IOException {
        List<BackupFile> snapshots = own.listing().snapshots();
        if (snapshots.isEmpty()) {
            return;
        }
        deletionsLeft = DELETIONS_PER_PASS;
        BackupFile oldestKept = snapshots.get(expiredCount(snapshots, nowMs));
        if (!oldestKept.equals(cleanedBefore) || !oldestKept.equals(snapshots.get(0))) {
            requireWhole(oldestKept);
            cleanedBefore = deleteBefore(own, oldestKept.index()) ? oldestKept : null;
        }
        for (SeriesTail other : all) {
            boolean isSucceeded =
                    other.tip().index() < own.series.startIndex() && other.tip().revision() <= oldestKept.revision();
            if (isSucceeded && isExpired(Math.max(other.tip().timeMs(), oldestKept.timeMs()), nowMs)) {
                requireWhole(oldestKept);
                deleteWhole(other);
            }
        }
    }

    /** A snapshot is needed for the times up to the next one. Two members' snapshots of one state count once. */
    private int expiredCount(List<BackupFile> snapshots, long nowMs) {
        int oldest = snapshots.size() - 1;
        int kept = 1;
        while (oldest > 0 && !isExpired(snapshots.get(oldest).timeMs(), nowMs)) {
            kept += snapshots.get(oldest - 1).index() < snapshots.get(oldest).index() ? 1 : 0;
            if (context.retentionCount() > 0 && kept > context.retentionCount()) {
                break;
            }
            oldest--;
        }
        return oldest;
    }

    private boolean isExpired(long timeMs, long nowMs) {
        return context.retentionMs() > 0 && nowMs - timeMs > context.retentionMs();
    }

    private void requireWhole(BackupFile snapshot) throws IOException {
        try (InputStream in = store.read(snapshot.path(), Math.max(0, snapshot.length() - 1))) {
            if (in.read() < 0) {
                throw new IOException(store.describe(snapshot.path())
                        + " is truncated, so older files are kept; delete it to resume retention");
            }
        }
    }

    /** Returns whether all is deleted. The segment at the tip stays, whatever its index. */
    private boolean deleteBefore(SeriesTail tail, long index) throws IOException {
        for (BackupFile snapshot : tail.listing().snapshots()) {
            if (snapshot.index() < index) {
                store.delete(snapshot.path());
            }
        }
        return deleteSegmentsBefore(tail, Math.min(index, tail.tip().index()));
    }

    private boolean deleteSegmentsBefore(SeriesTail tail, long index) throws IOException {
        for (long group : tail.listing().groups()) {
            if (group >= index) {
                break;
            }
            for (BackupFile segment : tail.series.segments(group)) {
                if (segment.index() < index) {
                    if (deletionsLeft-- <= 0) {
                        return false;
                    }
                    store.delete(segment.path());
                }
            }
            store.delete(tail.series.groupPath(group));
        }
        return true;
    }

    private void deleteWhole(SeriesTail tail) throws IOException {
        if (!deleteBefore(tail, Long.MAX_VALUE)) {
            return;
        }
        for (String path : tail.listing().idleFiles()) {
            store.delete(path);
        }
        for (Series.Partial partial : tail.listing().partials()) {
            store.delete(partial.path());
        }
        if (deleteSegmentsBefore(tail, Long.MAX_VALUE)) {
            store.delete(tail.series.name());
        }
    }
}
