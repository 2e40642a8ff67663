package io.stele.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Deletions;
import io.stele.backup.restore.Times;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele backup deletions}: finds the revision to restore after an accidental deletion. */
@Command(
        name = "deletions",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Print each revision that deleted keys under a prefix, with its time. It replays the log.")
final class BackupDeletionsCommand implements Callable<Integer> {
    @Mixin
    private BackupSelection backup;

    @Option(names = "--prefix", defaultValue = "", description = "Count only keys with this prefix (default: all).")
    private String prefix;

    @Option(names = "--from-time", paramLabel = "TIME", description = "Search from this time (default: the beginning).")
    private String fromTime;

    @Option(names = "--to-time", paramLabel = "TIME", description = "Search up to this time (default: the end).")
    private String toTime;

    @Option(
            names = "--work-dir",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory with room for one copy of the data (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Spec
    private CommandSpec spec;

    private long foundCount;

    @Override
    public Integer call() throws IOException {
        long fromMs = fromTime == null ? Long.MIN_VALUE : BackupSelection.timeMs("--from-time", fromTime);
        long toMs = toTime == null ? Long.MAX_VALUE : BackupSelection.timeMs("--to-time", toTime);
        if (fromMs > toMs) {
            throw new ConfigException("--from-time must not be after --to-time");
        }
        try (LongTask task = new LongTask(spec.commandLine())) {
            BackupTimeline timeline = backup.one(backup.read(task));
            timeline.gaps().forEach(gap -> task.warn("gap: " + gap.describe()));
            new Deletions(prefix.getBytes(UTF_8), fromMs, toMs, deletion -> print(deletion, task))
                    .search(timeline, task, replay -> LongTask.replayIn(workDirectory, replay));
            if (foundCount == 0) {
                task.warn("no deletion found; the backup holds " + timeline.summary());
            }
        }
        return 0;
    }

    private void print(Deletions.Deletion deletion, LongTask task) {
        foundCount++;
        String key = new String(deletion.firstKey(), UTF_8).replaceAll("\\p{C}", "?");
        task.print("revision " + deletion.revision() + " at " + Times.format(deletion.timeMs()) + " deleted "
                + (deletion.keyCount() == 1 ? key : deletion.keyCount() + " keys, first " + key));
    }
}
