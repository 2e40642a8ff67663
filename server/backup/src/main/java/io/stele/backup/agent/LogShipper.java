package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.OwnerMark;
import io.stele.backup.Point;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes log segments, idle marks and owner marks, on the backup's thread. */
final class LogShipper {
    /** Told when a segment has been published. */
    @FunctionalInterface
    interface Listener {
        /** {@code hasMore}: whether it ended early because it was full. */
        void onPublished(boolean hasMore);
    }

    private final AgentContext context;
    private final BackupSource feed;
    private final long memberId;
    private final Listener listener;
    private final UnsafeBuffer buffer;
    private Series series;
    private PartialFile file;
    private long group;
    private long afterIndex;
    private long wantedIndex;

    /** Kept until a file is published, so that failed attempts which cannot be deleted replace each other. */
    private long partialTimeMs;

    LogShipper(AgentContext context, BackupSource feed, long memberId, Listener listener) {
        this.context = context;
        this.feed = feed;
        this.memberId = memberId;
        this.listener = listener;
        buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(context.limits().logChunkBytes()));
    }

    /** Begins a segment of the entries between two points. An empty one marks where the log begins or resumes. */
    void begin(SeriesTail tail, Point before, Point end) throws IOException {
        series = tail.series;
        afterIndex = before.index();
        wantedIndex = end.index();
        group = tail.groupFor(afterIndex, context.limits().groupFiles());
        open("log", SegmentDescriptor.encode(series.clusterId(), before));
        continueAfter(afterIndex, end);
    }

    /** Records that no entry had followed a point by its time. */
    void writeIdleMark(Series idle, Point point) throws IOException {
        series = idle;
        replace(series.idlePath(memberId), SegmentDescriptor.encode(series.clusterId(), point));
    }

    void writeOwnerMark(Series owned, OwnerMark ownerMark) throws IOException {
        series = owned;
        replace(series.ownerMarkPath(), ownerMark.encode(series.clusterId()));
    }

    private void replace(String path, byte[] content) throws IOException {
        open("idle", content);
        file.publish(path);
        partialTimeMs = 0;
        file = null;
    }

    void abort() {
        if (file != null) {
            file.discard();
            file = null;
        }
    }

    private void open(String kind, byte[] first) throws IOException {
        partialTimeMs = partialTimeMs == 0 ? context.wallClock().time() : partialTimeMs;
        String path = series.partialPath(memberId, kind, partialTimeMs);
        file = new PartialFile(series.store(), path, feed.progress());
        file.append(first);
    }

    private void continueAfter(long index, Point end) throws IOException {
        if (index == end.index()) {
            publish(end);
            return;
        }
        boolean isFull = file.length() >= context.limits().segmentBytes();
        feed.logCall().send(() -> feed.readLog(index, end, isFull, buffer), chunk -> {
            if (chunk == null) {
                abort(); // the next view of the node shows why
                return;
            }
            SegmentDescriptor.seal(chunk.buffer(), chunk.limit(), index + 1);
            file.append(chunk.buffer(), chunk.limit());
            continueAfter(chunk.lastIndex(), chunk.end());
        });
    }

    private void publish(Point end) throws IOException {
        file.append(SegmentDescriptor.encode(series.clusterId(), end));
        String directory = series.groupPath(group);
        series.store().createDirectory(directory);
        file.publish(BackupFile.segment(directory, afterIndex, end, memberId, file.length())
                .path());
        partialTimeMs = 0;
        file = null;
        feed.progress().tipIndex = end.index();
        if (feed.progress().isTipRestorable) {
            feed.progress().restorableRevision = end.revision();
        }
        listener.onPublished(end.index() < wantedIndex);
    }
}
