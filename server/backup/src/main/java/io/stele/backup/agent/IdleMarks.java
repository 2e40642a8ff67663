package io.stele.backup.agent;

import io.stele.backup.Point;
import io.stele.backup.Series;
import java.io.IOException;

/**
 * Writes a member's idle mark once a {@link Confirmation} shows that it is true. A deposed leader sees no new entries
 * either, and its mark would let a restore to a later time miss writes.
 *
 * <p>The mark tells an idle cluster from a stalled backup, so that a restore can refuse a time that it knows nothing
 * about. It is replaced, so in a copy of the backup it can be ahead of the log. That is a warning, and not a gap.
 */
final class IdleMarks {
    private final LogShipper log;
    private final BackupProgress progress;
    private Series series;
    private Point point;
    private long viewNumber;

    IdleMarks(LogShipper log, BackupProgress progress) {
        this.log = log;
        this.progress = progress;
    }

    /** At this view, the member had applied no entry after the end of the series. */
    void propose(SeriesTail tail, NodeView view) {
        series = tail.series;
        point = tail.tip().at(view.timeMs());
        viewNumber = view.number();
    }

    boolean isPending() {
        return point != null;
    }

    void cancel() {
        point = null;
    }

    /** Returns whether it has written the mark. Call it while no segment is being written. */
    boolean writeIfConfirmed() throws IOException {
        if (point == null || progress.answeredView < viewNumber) {
            return false;
        }
        Point proposed = point;
        point = null;
        Confirmation confirmation = progress.confirmation;
        boolean isTrue = confirmation.follows(viewNumber) && confirmation.readIndex() <= proposed.index();
        if (isTrue) {
            log.writeIdleMark(series, proposed);
        }
        return isTrue;
    }
}
