package io.stele.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Finds the segments of a series by log index. It lists a group when it needs it, and remembers only a few. */
public final class SegmentIndex {
    /** The one that reaches furthest first. */
    public static final Comparator<BackupFile> FURTHEST_FIRST =
            Comparator.comparingLong(BackupFile::index).reversed();

    private static final int CACHED_GROUPS_MAX = 3;

    private final Series series;
    private final Series.Listing listing;
    private final TreeMap<Long, List<BackupFile>> cached = new TreeMap<>();

    public SegmentIndex(Series series, Series.Listing listing) {
        this.series = series;
        this.listing = listing;
    }

    /** The segments that hold the entry after an index, the one that reaches furthest first. */
    public List<BackupFile> after(long index) throws IOException {
        List<BackupFile> found = around(index);
        found.removeIf(segment -> segment.index() == index);
        return found;
    }

    /** Likewise, with those that end at the index. */
    public List<BackupFile> around(long index) throws IOException {
        List<BackupFile> found = new ArrayList<>();
        int own = listing.groups().isEmpty() ? -1 : listing.groupAt(index);
        for (int position = Math.max(0, own - 1); position <= own; position++) {
            for (BackupFile segment : segments(listing.groups().get(position))) {
                if (segment.afterIndex() <= index && index <= segment.index()) {
                    found.add(segment);
                }
            }
        }
        found.sort(FURTHEST_FIRST);
        return found;
    }

    private List<BackupFile> segments(long group) throws IOException {
        List<BackupFile> segments = cached.get(group);
        if (segments == null) {
            segments = series.segments(group);
            if (cached.size() == CACHED_GROUPS_MAX) {
                cached.remove(group > cached.firstKey() ? cached.firstKey() : cached.lastKey());
            }
            cached.put(group, segments);
        }
        return segments;
    }
}
