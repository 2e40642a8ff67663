package io.stele.admin.backup;

import io.stele.backup.BackupException;
import io.stele.backup.IoFailures;
import io.stele.backup.destination.Pruning;
import io.stele.backup.restore.Catalog;
import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele backup prune}: deletes the old timelines that retention leaves alone. */
@Command(
        name = "prune",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Delete the series of old timelines, chosen by --older-than, --history or both. The newest"
                + " restorable series is kept, and its snapshot is verified first. Without --yes, only print the plan.")
final class BackupPruneCommand implements Callable<Integer> {
    /** Members may still be writing to a series that is younger. */
    private static final String AGE_DEFAULT = "10m";

    @Mixin
    private BackupSelection backup;

    @Option(
            names = "--older-than",
            paramLabel = "DURATION",
            description = "Delete only the series that were last written longer ago, such as 72h or 30d (default with"
                    + " --history: " + AGE_DEFAULT + ").")
    private String olderThan;

    @Option(names = "--force", description = "With --history: delete it even if it is the newest, or may be in use.")
    private boolean isForced;

    @Option(names = "--yes", description = "Carry out the plan.")
    private boolean isConfirmed;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!backup.hasTimeline() && (olderThan == null || isForced)) {
            throw new ConfigException(isForced ? "--force needs --history" : "pass --older-than, --history or both");
        }
        long beforeMs = System.currentTimeMillis() - ageMs(olderThan == null ? AGE_DEFAULT : olderThan);
        try (LongTask task = new LongTask(spec.commandLine())) {
            Catalog catalog = backup.readForPruning(task);
            Pruning pruning = new Pruning(catalog, backup.all(catalog), beforeMs, isForced);
            int count = 0;
            for (Pruning.Step step : pruning.steps()) {
                boolean isKept = step.whyKept() != null;
                task.print(isKept ? "keep " + step.describe() + ": " + step.whyKept() : "delete " + step.describe());
                count += isKept ? 0 : 1;
            }
            if (isConfirmed) {
                pruning.run(task);
                pruning.deleteAbandoned(System.currentTimeMillis(), task);
            }
            task.print(isConfirmed || count == 0 ? "deleted " + count + " series" : "nothing was deleted; add --yes");
        } catch (IOException e) {
            throw new BackupException("cannot prune the backup: " + IoFailures.describe(e), e);
        }
        return 0;
    }

    private static long ageMs(String text) {
        if (text.matches("\\d{1,5}d")) {
            return TimeUnit.DAYS.toMillis(Long.parseLong(text.substring(0, text.length() - 1)));
        }
        long ns = GoDuration.parseNs(text);
        if (ns < 0) {
            throw new ConfigException("--older-than must be a time such as 72h or 30d, got '" + text + "'");
        }
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }
}
