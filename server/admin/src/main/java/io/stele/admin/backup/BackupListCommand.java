package io.stele.admin.backup;

import com.google.gson.stream.JsonWriter;
import io.stele.backup.BackupFile;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Gap;
import io.stele.backup.restore.SeriesContent;
import io.stele.backup.restore.Times;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele backup list}: what can be restored, judged by the names of the files. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Show the revisions and times that can be restored, and the gaps between them.")
final class BackupListCommand implements Callable<Integer> {
    @Mixin
    private BackupSelection backup;

    @Option(
            names = {"-w", "--write-out"},
            defaultValue = "simple",
            paramLabel = "FORMAT",
            description = "Output format: simple or json (default: ${DEFAULT-VALUE}).")
    private String format;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (!format.matches("simple|json")) {
            throw new ConfigException("--write-out must be simple or json, got '" + format + "'");
        }
        try (LongTask task = new LongTask(spec.commandLine())) {
            List<BackupTimeline> timelines = backup.all(backup.read(task));
            if (format.equals("json")) {
                task.print(json(timelines));
            } else {
                timelines.forEach(timeline -> print(timeline, task));
            }
        }
        return 0;
    }

    private static void print(BackupTimeline timeline, LongTask task) {
        task.print("history " + timeline.name() + " of cluster " + Long.toHexString(timeline.clusterId()));
        List<BackupTimeline.Range> ranges = timeline.ranges();
        List<Gap> gaps = timeline.gaps();
        for (int i = 0; i < ranges.size(); i++) {
            BackupTimeline.Range range = ranges.get(i);
            task.print("  restorable: revisions " + range.first().revision() + " to "
                    + range.last().revision() + ", "
                    + Times.format(range.first().timeMs()) + " to "
                    + Times.format(range.endTimeMs()));
            if (i < gaps.size()) {
                task.print("  gap: " + gaps.get(i).describe());
            }
        }
        timeline.shortfall().ifPresent(line -> task.print("  note: " + line));
        if (ranges.isEmpty()) {
            task.print("  nothing is restorable: there is no snapshot yet");
        }
        for (SeriesContent content : timeline.series()) {
            task.print("  series " + content.series().name() + ": snapshots " + content.snapshotCount()
                    + ", log segments " + content.segmentCount() + ", " + content.byteCount() + " bytes");
        }
    }

    private static String json(List<BackupTimeline> timelines) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonWriter out = new JsonWriter(text)) {
            out.beginArray();
            for (BackupTimeline timeline : timelines) {
                out.beginObject();
                out.name("history").value(timeline.name());
                out.name("clusterId").value(Long.toHexString(timeline.clusterId()));
                out.name("gaps").value(timeline.gaps().size());
                out.name("restorable").beginArray();
                for (BackupTimeline.Range range : timeline.ranges()) {
                    out.beginObject();
                    write(out, "from", range.first(), range.first().timeMs());
                    write(out, "to", range.last(), range.endTimeMs());
                    out.endObject();
                }
                out.endArray();
                out.endObject();
            }
            out.endArray();
        }
        return text.toString();
    }

    private static void write(JsonWriter out, String end, BackupFile file, long timeMs) throws IOException {
        out.name(end + "Revision").value(file.revision());
        out.name(end + "Index").value(file.index());
        out.name(end + "Time").value(Times.format(timeMs));
    }
}
