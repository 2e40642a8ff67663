package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import io.stele.backup.UnavailableException;
import io.stele.storage.file.DiskFileStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The timelines in a backup directory. Series count as one timeline only if one went through the state at which
 * the other ends.
 */
public record Catalog(String directory, List<BackupTimeline> timelines) {
    /** {@code warnings} is told of the files that are ignored. Throws if the directory holds no backup. */
    public static Catalog read(BackupStore store, Consumer<String> warnings) throws IOException {
        return read(store, false, warnings);
    }

    /** {@code skipsRefused}: whether to go on without the series that this user may not list. */
    public static Catalog read(BackupStore store, boolean skipsRefused, Consumer<String> warnings) throws IOException {
        Reading reading = new Reading(store, skipsRefused, warnings);
        List<List<SeriesContent>> groups = new ArrayList<>();
        for (SeriesContent content : contents(store.list(""), reading)) {
            groupOf(content, groups, reading).add(content);
        }
        if (groups.isEmpty()) {
            throw new BackupException(store.describe("") + " holds no backup");
        }
        return new Catalog(
                store.describe(""),
                groups.stream()
                        .map(group -> new BackupTimeline(group, reading))
                        .sorted(Comparator.comparingLong(
                                timeline -> timeline.last().timeMs()))
                        .toList());
    }

    /** The series among these names that hold a file, the one that reaches furthest first. */
    static List<SeriesContent> contents(List<String> names, Reading reading) throws IOException {
        List<SeriesContent> contents = new ArrayList<>();
        for (String name : names) {
            Series series = Series.parse(reading.store, name);
            try {
                if (series != null) {
                    contents.add(new SeriesContent(series, reading));
                } else if (!DiskFileStore.isFileSystems(name)) {
                    reading.warnOfForeign(name);
                }
            } catch (NoSuchFileException e) {
                // it has just expired
            } catch (UnavailableException e) {
                if (!e.isRefusal()) {
                    throw e;
                }
                if (!reading.skipsRefused) {
                    throw e.advising("; that series may hold the newest writes: run the command again with access to"
                            + " it, or with --ignore-unreadable to do without it");
                }
                reading.warn("ignoring a series: " + e.problem());
            }
        }
        contents.removeIf(content -> content.last() == null);
        contents.sort(Comparator.comparingLong(content -> -content.last().index()));
        return contents;
    }

    /** The timeline with a state. If none has recorded a digest there, the one that may have it. */
    public BackupTimeline holding(StateName state) throws IOException {
        List<BackupTimeline> candidates = new ArrayList<>();
        for (BackupTimeline timeline : timelines) {
            SeriesComparison.Verdict verdict = timeline.clusterId() == state.clusterId()
                    ? SeriesComparison.Verdict.UNKNOWN
                    : SeriesComparison.Verdict.DIFFERENT;
            for (int i = 0; i < timeline.series().size() && verdict == SeriesComparison.Verdict.UNKNOWN; i++) {
                verdict = SeriesComparison.compare(
                        timeline.series().get(i), state.index(), state.digest(), timeline.reading());
            }
            boolean isRestorable = timeline.spans().stream().anyMatch(span -> span.holds(state.index()));
            if (isRestorable && verdict != SeriesComparison.Verdict.DIFFERENT) {
                candidates.add(verdict == SeriesComparison.Verdict.SAME ? 0 : candidates.size(), timeline);
            }
        }
        if (candidates.isEmpty()) {
            throw new BackupException(directory + " lacks the state at log index " + state.index()
                    + "; copy the first member's backup directory into it, or restore all members to a state that all"
                    + " their directories have. It holds " + choices());
        }
        return candidates.get(0);
    }

    /** The timeline with a series whose name begins with {@code name}; if that is null, the only timeline. */
    public BackupTimeline select(String name) {
        List<BackupTimeline> matches = timelines.stream()
                .filter(timeline -> name == null
                        || Long.toHexString(timeline.clusterId()).equals(name)
                        || timeline.series().stream()
                                .anyMatch(content -> content.series().name().startsWith(name)))
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        throw new BackupException(directory
                + (matches.isEmpty()
                        ? " holds no timeline '" + name + "'"
                        : " holds " + timelines.size() + " timelines")
                + "; choose one with --history: " + choices());
    }

    private String choices() {
        return timelines.stream()
                .map(timeline -> timeline.name() + " (" + timeline.summary() + ")")
                .collect(Collectors.joining("; "));
    }

    /** The highest revision of any timeline. */
    public long revisionMax() {
        return timelines.stream()
                .flatMap(timeline -> timeline.series().stream())
                .mapToLong(content -> content.last().revision())
                .max()
                .orElseThrow();
    }

    private static List<SeriesContent> groupOf(SeriesContent content, List<List<SeriesContent>> groups, Reading reading)
            throws IOException {
        for (List<SeriesContent> group : groups) {
            if (group.stream().anyMatch(other -> other.series().isApartFrom(content.series()))) {
                continue;
            }
            for (SeriesContent longer : group) {
                if (longer.series().clusterId() == content.series().clusterId()
                        && SeriesComparison.compare(longer, content, reading) == SeriesComparison.Verdict.SAME) {
                    return group;
                }
            }
        }
        groups.add(new ArrayList<>());
        return groups.get(groups.size() - 1);
    }
}
