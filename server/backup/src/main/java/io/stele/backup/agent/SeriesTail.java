package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest part of a series, as last seen in the destination. Members coordinate only through what they see there.
 */
final class SeriesTail {
    private static final Logger LOG = LoggerFactory.getLogger(SeriesTail.class);

    /** Refreshes after which all segments since the snapshot are listed again, to notice a deleted one. */
    private static final int REFRESHES_PER_SCAN = 300;

    private static final int DAMAGED_FILES_MAX = 16;

    final Series series;
    final OwnerWatch ownerWatch;
    final SeriesEvidence evidence = new SeriesEvidence();

    private final Set<BackupFile> damaged = new HashSet<>();
    private final Set<BackupFile> damagedSnapshots = new HashSet<>();
    private Series.Listing listing;
    private List<BackupFile> snapshots = List.of();
    private BackupFile snapshot;
    private BackupFile tipFile;
    private Point tip;
    private long tipGroup;
    private int tipGroupFiles;
    private BackupFile reached;
    private long replayBytes;
    private long firstGroup;
    private long scannedGroup;
    private int refreshCount;

    SeriesTail(Series series, NanoClock clock, EpochClock wallClock) {
        this.series = series;
        ownerWatch = new OwnerWatch(series, clock, wallClock);
    }

    /** Lists the series again. A last segment that is damaged is passed over, so that its entries are written again. */
    void refresh() throws IOException {
        listing = series.list();
        damagedSnapshots.retainAll(listing.snapshots());
        snapshots = listing.snapshots().stream()
                .filter(file -> !damagedSnapshots.contains(file))
                .toList();
        BackupFile newest = snapshots.isEmpty() ? null : snapshots.get(snapshots.size() - 1);
        if (refreshCount++ % REFRESHES_PER_SCAN == 0 || newest == null || !newest.equals(snapshot)) {
            restartScan(newest);
        }
        BackupFile last = scan();
        while (last != null && !last.equals(tipFile) && !readTip(last)) {
            restartScan(newest);
            last = damaged.size() < DAMAGED_FILES_MAX ? scan() : null;
        }
        tipFile = last;
        tip = last == null ? null : tip;
        ownerWatch.refresh(listing); // last, because a series has an owner mark before it has a log
    }

    /** If only an even earlier group continues the snapshot, the log seems broken, which costs a new snapshot. */
    private void restartScan(BackupFile newest) {
        snapshot = newest;
        reached = newest;
        replayBytes = 0;
        int position = Math.max(0, listing.groupAt(newest == null ? Long.MAX_VALUE : newest.index()) - 1);
        firstGroup = listing.groups().isEmpty() ? 0 : listing.groups().get(position);
        scannedGroup = firstGroup;
    }

    /** Follows the log from the snapshot; returns the segment that reaches furthest, or null. */
    private BackupFile scan() throws IOException {
        BackupFile last = null;
        for (long group : listing.groups()) {
            List<BackupFile> segments = group < scannedGroup ? List.of() : series.segments(group);
            for (BackupFile segment : segments) {
                if (damaged.contains(segment)) {
                    continue;
                }
                if (reached != null && segment.afterIndex() <= reached.index() && segment.index() > reached.index()) {
                    reached = segment;
                    replayBytes += segment.length();
                }
                if (last == null || segment.index() > last.index() || replaces(segment, last)) {
                    last = segment;
                    tipGroup = group;
                    tipGroupFiles = segments.size();
                }
            }
        }
        if (last == null || (reached != null && !reached.isSnapshot() && reached.index() > last.index())) {
            refreshCount = 0; // segments have been deleted
        } else {
            scannedGroup = tipGroup;
        }
        return last;
    }

    /** After a key rotation, an empty segment repeats the state at the end of the log. */
    private static boolean replaces(BackupFile segment, BackupFile last) {
        return segment.afterIndex() == last.index() && segment.revision() != 0 && segment.timeMs() > last.timeMs();
    }

    private boolean readTip(BackupFile file) throws IOException {
        try {
            tip = SegmentReader.readEnd(series.store(), series.clusterId(), file);
            return true;
        } catch (BackupException | UnsupportedVersionException e) {
            if (damaged.size() < DAMAGED_FILES_MAX && damaged.add(file)) {
                LOG.warn("backup: ignoring a log segment: {}", e.getMessage());
            }
            return false;
        }
    }

    Series.Listing listing() {
        return listing;
    }

    /** The groups through which the log has been followed from the newest snapshot. */
    List<Long> groupsSinceSnapshot() {
        return listing.groups().stream().filter(group -> group >= firstGroup).toList();
    }

    /** The snapshots that are not known to be damaged, in log order. */
    List<BackupFile> snapshots() {
        return snapshots;
    }

    boolean isDamaged(BackupFile segment) {
        return damaged.contains(segment);
    }

    /** From the next refresh on, a damaged snapshot counts as absent. */
    void passOver(BackupFile damagedSnapshot) {
        damagedSnapshots.add(damagedSnapshot);
    }

    /** A snapshot has been written, perhaps in place of a damaged one with the same name. */
    void onWritten(BackupFile newSnapshot) {
        damagedSnapshots.remove(newSnapshot);
    }

    /** The next refresh lists all segments since the snapshot. */
    void rescan() {
        refreshCount = 0;
    }

    /** Where the log ends; null if the series has no segment. */
    Point tip() {
        return tip;
    }

    /** The segment with which the log ends. */
    BackupFile tipFile() {
        return tipFile;
    }

    /** The member that wrote the last segment. */
    long writerId() {
        return tipFile.memberId();
    }

    /** The group for a segment that follows {@code afterIndex}. */
    long groupFor(long afterIndex, int groupFiles) {
        return tip != null && tipGroupFiles < groupFiles ? tipGroup : afterIndex;
    }

    /** The newest snapshot; null if there is none. */
    BackupFile snapshot() {
        return snapshot;
    }

    /** Whether the log leads from the newest snapshot to the tip. */
    boolean isRestorable() {
        return reached != null && reached.index() >= tip.index();
    }

    /** 0 without a snapshot. */
    long restorableRevision() {
        return reached == null ? 0 : reached.revision();
    }

    /** Bytes of the log that follows the newest snapshot. */
    long replayBytes() {
        return replayBytes;
    }
}
