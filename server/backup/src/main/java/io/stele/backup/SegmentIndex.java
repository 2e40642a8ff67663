package io.stele.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the segments of a series by log index. It lists a group when it needs it, and remembers the segments of only a
 * few. Any number of groups may overlap, because members that write at the same time each begin their own.
 */
public final class SegmentIndex {
    /** The one that reaches furthest first. */
    public static final Comparator<BackupFile> FURTHEST_FIRST =
            Comparator.comparingLong(BackupFile::index).reversed();

    private static final int CACHED_GROUPS_MAX = 3;

    private final Series series;
    private final List<Group> groups;
    private final TreeMap<Long, List<BackupFile>> cached = new TreeMap<>();

    /** A group and the indexes that its segments may cover: from its name on, until it has been listed. */
    private static final class Group {
        final long name;
        long afterIndex;
        long lastIndex = Long.MAX_VALUE;

        Group(long name) {
            this.name = name;
            afterIndex = name;
        }
    }

    /** {@code groups}: those to search, in log order. */
    public SegmentIndex(Series series, List<Long> groups) {
        this.series = series;
        this.groups = groups.stream().map(Group::new).toList();
    }

    /** Lists every group, and adds the paths of files that are not segments to {@code unknown}. */
    public void forEach(List<String> unknown, Consumer<BackupFile> action) throws IOException {
        for (Group group : groups) {
            list(group, unknown).forEach(action);
        }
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
        for (Group group : groups) {
            if (index < group.afterIndex || index > group.lastIndex) {
                continue;
            }
            for (BackupFile segment : segments(group)) {
                if (segment.afterIndex() <= index && index <= segment.index()) {
                    found.add(segment);
                }
            }
        }
        found.sort(FURTHEST_FIRST);
        return found;
    }

    private List<BackupFile> segments(Group group) throws IOException {
        List<BackupFile> segments = cached.get(group.name);
        if (segments == null) {
            segments = list(group, new ArrayList<>());
            if (cached.size() == CACHED_GROUPS_MAX) {
                cached.remove(group.name > cached.firstKey() ? cached.firstKey() : cached.lastKey());
            }
            cached.put(group.name, segments);
        }
        return segments;
    }

    private List<BackupFile> list(Group group, List<String> unknown) throws IOException {
        List<BackupFile> segments = series.segments(group.name, unknown);
        group.lastIndex = -1;
        for (BackupFile segment : segments) {
            group.afterIndex = Math.min(group.afterIndex, segment.afterIndex());
            group.lastIndex = Math.max(group.lastIndex, segment.index());
        }
        return segments;
    }
}
