package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Deletes expired files, a few at a time. It deletes only what precedes a snapshot that the {@link Verifier} has read
 * back, and only of this member's own history.
 */
final class Retention {
    /** Between two segments, so that a slow destination does not delay the next one for long. */
    private static final int DELETIONS_PER_PASS = 256;

    /** Another member's partial file is abandoned after this time. */
    private static final long PARTIAL_MS_MAX = TimeUnit.HOURS.toMillis(24);

    private final AgentContext context;
    private final BackupStore store;
    private final long memberId;
    private final Verifier verifier;
    private BackupFile cleanedBefore;
    private BackupFile cleanedTip;
    private boolean isUnfinished;
    private int deletionsLeft;

    Retention(AgentContext context, Verifier verifier) {
        this.verifier = verifier;
        this.context = context;
        store = context.store();
        memberId = context.memberId();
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

    /** Trims this member's series, and deletes the others that are a part of its past once they have expired. */
    void deleteExpired(SeriesTail own, List<SeriesTail> all, long nowMs) throws IOException {
        List<BackupFile> snapshots = own.snapshots();
        if (snapshots.isEmpty()) {
            return;
        }
        deletionsLeft = DELETIONS_PER_PASS;
        BackupFile oldestKept = snapshots.get(expiredCount(snapshots, nowMs));
        List<BackupFile> listed = own.listing().snapshots();
        if (listed.get(expiredCount(listed, nowMs)).index() < oldestKept.index()) {
            return; // a snapshot that this member could not read has not expired; it may be intact, and so may its log
        }
        BackupFile verified = verifier.verifiedSnapshot();
        boolean isVerified = verified != null && snapshots.contains(verified) && !isOlder(oldestKept, verified);
        // The log before a series' first snapshot stays until that expires: it may continue another member's series.
        boolean mustTrim = isUnfinished
                || hasOlder(own, oldestKept)
                || (isExpired(oldestKept.timeMs(), nowMs) && !isCleanedBefore(oldestKept, own));
        List<SeriesTail> past = all.stream()
                .filter(other -> other != own
                        && other.isPassed()
                        && other.tip().index() <= oldestKept.index()
                        && isExpired(Math.max(other.tip().timeMs(), oldestKept.timeMs()), nowMs))
                .toList();
        if (mustTrim && isVerified && (isUnfinished || hasOlder(own, verified) || !isCleanedBefore(verified, own))) {
            verifier.requireLength(verified);
            isUnfinished = true; // also if a deletion fails
            isUnfinished = !deleteBefore(own, verified);
            cleanedBefore = verified;
            cleanedTip = own.tipFile();
        }
        if (isVerified && !isOlder(verified, oldestKept)) {
            cleanedBefore = mustTrim ? oldestKept : cleanedBefore;
            for (SeriesTail other : past) {
                verifier.requireLength(verified);
                deleteWhole(other);
            }
        } else if (mustTrim || !past.isEmpty()) {
            verifier.request(oldestKept);
        }
    }

    private static boolean hasOlder(SeriesTail tail, BackupFile snapshot) {
        return isOlder(tail.listing().snapshots().get(0), snapshot);
    }

    private static boolean isOlder(BackupFile file, BackupFile other) {
        return BackupFile.OLDEST_FIRST.compare(file, other) < 0;
    }

    /** The segment that was kept only as the tip can go once another has followed it. */
    private boolean isCleanedBefore(BackupFile snapshot, SeriesTail tail) {
        return snapshot.equals(cleanedBefore)
                && (cleanedTip.index() > snapshot.index() || cleanedTip.equals(tail.tipFile()));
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

    /** Returns whether all is deleted. The segment at the tip stays, whatever its index. */
    private boolean deleteBefore(SeriesTail tail, BackupFile kept) throws IOException {
        for (BackupFile snapshot : tail.listing().snapshots()) {
            if (isOlder(snapshot, kept)) {
                store.delete(snapshot.path());
            }
        }
        return deleteSegments(tail, kept.index(), segment -> isOlder(segment, tail.tipFile()));
    }

    private boolean deleteSegments(SeriesTail tail, long lastIndex, Predicate<BackupFile> mayGo) throws IOException {
        for (long group : tail.listing().groups()) {
            if (group > lastIndex) {
                break;
            }
            List<String> expired = tail.series.segments(group).stream()
                    .filter(segment -> segment.index() <= lastIndex && mayGo.test(segment))
                    .map(BackupFile::path)
                    .toList();
            int count = Math.min(expired.size(), deletionsLeft);
            deletionsLeft -= count;
            if (count > 0) {
                store.deleteAll(expired.subList(0, count));
            }
            if (count < expired.size()) {
                return false;
            }
            store.delete(tail.series.groupPath(group));
        }
        return true;
    }

    private void deleteWhole(SeriesTail tail) throws IOException {
        for (BackupFile snapshot : tail.listing().snapshots()) {
            store.delete(snapshot.path());
        }
        if (!deleteSegments(tail, Long.MAX_VALUE, segment -> isOlder(segment, tail.tipFile()))) {
            return;
        }
        for (String path : tail.listing().idleFiles()) {
            store.delete(path);
        }
        for (Series.Partial partial : tail.listing().partials()) {
            store.delete(partial.path());
        }
        if (deleteSegments(tail, Long.MAX_VALUE, segment -> true)) {
            store.delete(tail.series.name());
        }
    }
}
