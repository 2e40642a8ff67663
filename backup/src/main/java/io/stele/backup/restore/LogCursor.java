package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import io.stele.backup.SegmentReader;
import java.io.IOException;

/** Reads the entries of a series in order, through segments that may overlap. */
final class LogCursor implements AutoCloseable {
    private final SeriesContent content;
    private long index;
    private SegmentReader reader;

    LogCursor(SeriesContent content, long afterIndex) {
        this.content = content;
        index = afterIndex;
    }

    /** A reader that is on the next entry; null if the series does not have that entry. */
    SegmentReader next() throws IOException {
        while (reader == null || !reader.next()) {
            close();
            BackupFile file = content.segmentAfter(index);
            if (file == null) {
                return null;
            }
            reader =
                    new SegmentReader(content.series().store(), content.series().clusterId(), file);
            while (reader.index() < index) {
                reader.next();
            }
        }
        index++;
        return reader;
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
