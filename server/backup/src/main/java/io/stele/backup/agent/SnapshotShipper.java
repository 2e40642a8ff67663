package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.Series;
import io.stele.backup.snapshot.SnapshotChunk;
import io.stele.protocol.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one snapshot at a time, on the backup's thread, in the format of {@code stelectl snapshot save}. */
final class SnapshotShipper {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotShipper.class);

    private final BackupSource feed;
    private final long memberId;
    private final Consumer<BackupFile> onPublished;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private Series series;
    private PartialFile file;
    private SnapshotWriter writer;
    private Point point;
    private BackupFile replaced;
    private boolean isWriting;
    private BackupFile finished;

    SnapshotShipper(BackupSource feed, long memberId, Consumer<BackupFile> onPublished) {
        this.feed = feed;
        this.memberId = memberId;
        this.onPublished = onPublished;
    }

    boolean isBusy() {
        return feed.snapshotCall().isOpen() || awaitsDestination();
    }

    /** Whether the destination is working on earlier bytes, or on the whole file. The log goes on meanwhile. */
    boolean awaitsDestination() {
        return isWriting || finished != null;
    }

    /** The path of the file that is being written; null if there is none. */
    String partialPath() {
        return file == null ? null : file.path();
    }

    /**
     * See {@link BackupSource#beginSnapshot} for {@code earliestIndex}.
     *
     * @param intact a snapshot that may be of the same state and must not be overwritten; or null
     */
    void begin(Series into, long earliestIndex, long timeMs, BackupFile intact) throws IOException {
        replaced = intact;
        series = into;
        file = new PartialFile(series.store(), series.partialPath(memberId, "snap", timeMs), feed.progress());
        feed.snapshotCall().send(() -> feed.beginSnapshot(earliestIndex), this::onPinned);
    }

    /** Deletes the file and releases the pinned state, at once or when the open call returns. */
    void abort() {
        isWriting = false;
        finished = null;
        if (file != null) {
            file.discard();
            file = null;
        }
        if (!isBusy()) {
            feed.snapshotCall()
                    .send(
                            () -> {
                                feed.unpin();
                                return null;
                            },
                            nothing -> {});
        }
    }

    private void onPinned(BackupSource.Pinned pinned) throws IOException {
        if (file == null || pinned == null) {
            abort();
            return;
        }
        point = pinned.point();
        if (replaced != null && replaced.index() == point.index()) {
            point = point.at(Math.max(point.timeMs(), replaced.timeMs() + 1));
        }
        file.expect(pinned.storeBytes());
        writer = new SnapshotWriter();
        file.append(buffer, writer.header(buffer, 0, pinned.header()));
        requestChunk();
    }

    private boolean requestChunk() throws IOException {
        isWriting = !file.isReady();
        if (!isWriting) {
            feed.snapshotCall().send(() -> feed.readSnapshot(buffer), this::onChunk);
        }
        return !isWriting;
    }

    private void onChunk(SnapshotChunk chunk) throws IOException {
        if (file == null) {
            abort();
            return;
        }
        if (chunk == null) {
            throw new IOException("the snapshot was abandoned: the destination stalled, the data disk is full,"
                    + " or this member's state was replaced");
        }
        file.append(chunk.buffer(), chunk.seal(writer));
        if (!chunk.isLast()) {
            requestChunk();
            return;
        }
        file.append(buffer, writer.end(buffer, 0));
        finished = BackupFile.snapshot(series.name(), point, memberId, file.length());
        publish();
    }

    /** Takes a step; returns whether there was one. */
    boolean doWork() throws IOException {
        if (isWriting) {
            return requestChunk();
        }
        return finished != null ? publish() : feed.snapshotCall().resume();
    }

    private boolean publish() throws IOException {
        if (!file.tryPublish(finished.path())) {
            return false;
        }
        BackupFile published = finished;
        finished = null;
        file = null;
        LOG.info(
                "backup: wrote a snapshot at revision {} to {}",
                point.revision(),
                series.store().describe(published.path()));
        onPublished.accept(published);
        return true;
    }
}
