package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import io.stele.storage.file.DiskFileStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The histories in a backup directory. A restore reads one series only, so it cannot mix histories; grouping the
 * series decides whether a revision or a time is ambiguous.
 */
public record Catalog(String directory, List<History> histories) {
    /** {@code warnings} is told of the files that are ignored. Throws if the directory holds no backup. */
    public static Catalog read(BackupStore store, Consumer<String> warnings) throws IOException {
        List<SeriesContent> contents = new ArrayList<>();
        for (String name : store.list("")) {
            Series series = Series.parse(store, name);
            if (series != null) {
                contents.add(new SeriesContent(series, warnings));
            } else if (!DiskFileStore.isFileSystems(name)) {
                warnings.accept(ignoring(store, name));
            }
        }
        contents.removeIf(content -> content.last() == null);
        if (contents.isEmpty()) {
            throw new BackupException(store.describe("") + " holds no backup");
        }
        contents.sort(Comparator.comparingLong(content -> -content.last().index()));
        List<History> histories = new ArrayList<>();
        for (SeriesContent content : contents) {
            historyOf(content, histories, warnings).series().add(content);
        }
        histories.sort(Comparator.comparingLong(
                history -> history.series().get(0).last().timeMs()));
        return new Catalog(store.describe(""), histories);
    }

    static String ignoring(BackupStore store, String path) {
        return "ignoring " + store.describe(path).replaceAll("\\p{Cntrl}", "?")
                + ": it is not a file of a Stele backup";
    }

    /** The history with a series whose name begins with {@code name}; if that is null, the only history. */
    public History select(String name) {
        List<History> matches = histories.stream()
                .filter(history -> name == null
                        || Long.toHexString(history.clusterId()).equals(name)
                        || history.series().stream()
                                .anyMatch(content -> content.series().name().startsWith(name)))
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        String choices = histories.stream()
                .map(history -> history.name() + " (" + history.summary() + ")")
                .collect(Collectors.joining("; "));
        throw new BackupException(directory
                + (matches.isEmpty() ? " holds no history '" + name + "'" : " holds " + histories.size() + " histories")
                + "; choose one with --history: " + choices);
    }

    /** The highest revision of any history. */
    public long revisionMax() {
        return histories.stream()
                .flatMap(history -> history.series().stream())
                .mapToLong(content -> content.last().revision())
                .max()
                .orElseThrow();
    }

    private static History historyOf(SeriesContent content, List<History> histories, Consumer<String> warnings)
            throws IOException {
        for (History history : histories) {
            if (history.clusterId() == content.series().clusterId()
                    && (continues(history, content.last(), warnings) || follows(history, content.last()))) {
                return history;
            }
        }
        histories.add(new History(new ArrayList<>()));
        return histories.get(histories.size() - 1);
    }

    private static boolean continues(History history, BackupFile end, Consumer<String> warnings) throws IOException {
        for (SeriesContent longer : history.series()) {
            try {
                if (longer.passesThrough(end)) {
                    return true;
                }
            } catch (BackupException e) {
                warnings.accept(e.getMessage());
            }
        }
        return false;
    }

    /** Whether all of a history comes after a file, so that no index, revision or time has two meanings. */
    private static boolean follows(History history, BackupFile end) {
        List<Span> spans = history.spans();
        BackupFile first =
                spans.isEmpty() ? history.series().get(0).last() : spans.get(0).first();
        return end.index() < first.index() && end.revision() <= first.revision() && end.timeMs() <= first.timeMs();
    }
}
