package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired files, a few at a time. It deletes only what precedes a snapshot that the {@link Verifier} has read
 * back, and only in the series that this member writes.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** Between two segments, so that a slow destination does not delay the next one for long. */
    private static final int DELETIONS_PER_PASS = 256;

    /** Another member's partial file is abandoned after this time. */
    private static final long PARTIAL_MS_MAX = TimeUnit.HOURS.toMillis(24);

    private final AgentContext context;
    private final BackupStore store;
    private final long memberId;
    private final Verifier verifier;

    /** By path. A mark is only replaced by a later one, so it is read again only once this time has expired. */
    private final Map<String, Long> idleTimesMs = new HashMap<>();

    private BackupFile cleanedBefore;
    private BackupFile cleanedTip;
    private boolean isUnfinished;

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

    /** Trims this member's series. */
    void deleteExpired(SeriesTail own, long nowMs) throws IOException {
        List<BackupFile> snapshots = own.snapshots();
        if (snapshots.isEmpty()) {
            return;
        }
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
        if (mustTrim && isVerified && (isUnfinished || hasOlder(own, verified) || !isCleanedBefore(verified, own))) {
            verifier.requireLength(verified);
            isUnfinished = true; // also if a deletion fails
            isUnfinished = !deleteBefore(own, verified);
            cleanedBefore = verified;
            cleanedTip = own.tipFile();
        }
        if (isVerified && !isOlder(verified, oldestKept)) {
            cleanedBefore = mustTrim ? oldestKept : cleanedBefore;
        } else if (mustTrim) {
            verifier.request(oldestKept);
        }
    }

    /**
     * A member that is busy, stopped or removed does not replace its idle mark, which would need its key for ever. A
     * mark goes once it is older than every snapshot, and another member's also once it has expired.
     */
    void deleteIdleMarks(SeriesTail tail, long nowMs) throws IOException {
        if (tail.snapshots().isEmpty()) {
            return;
        }
        List<String> paths = tail.listing().idleFiles();
        idleTimesMs.keySet().retainAll(paths);
        for (String path : paths) {
            if (path.equals(tail.series.ownerMarkPath()) || !isStale(tail, path, nowMs)) {
                continue;
            }
            try {
                idleTimesMs.put(
                        path,
                        SegmentReader.readPoint(store, context.clusterId(), path)
                                .timeMs());
            } catch (NoSuchFileException | BackupException | UnsupportedVersionException e) {
                LOG.debug("backup: keeping an idle mark of unknown age: {}", e.getMessage());
                idleTimesMs.put(path, nowMs);
                continue;
            }
            if (isStale(tail, path, nowMs)) {
                store.delete(path);
            }
        }
    }

    /** As far as the mark has been read. */
    private boolean isStale(SeriesTail tail, String idlePath, long nowMs) {
        Long timeMs = idleTimesMs.get(idlePath);
        return timeMs == null
                || timeMs < tail.listing().snapshots().get(0).timeMs()
                || (isExpired(timeMs, nowMs) && !idlePath.equals(tail.series.idlePath(memberId)));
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
        long lastIndex = kept.index();
        int deletionsLeft = DELETIONS_PER_PASS;
        for (long group : tail.listing().groups()) {
            if (group > lastIndex) {
                break;
            }
            List<String> expired = tail.series.segments(group).stream()
                    .filter(segment -> segment.index() <= lastIndex && isOlder(segment, tail.tipFile()))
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
}
