package io.stele.admin.backup;

import io.stele.backup.BackupException;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Fallback;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.StateName;
import io.stele.backup.restore.Target;
import io.stele.backup.restore.Times;
import io.stele.backup.snapshot.RestoreSource;
import io.stele.node.snapshot.SnapshotRestore;
import io.stele.settings.ConfigException;
import io.stele.storage.page.PageStore;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele backup restore}: the data directory of one member of a new cluster, as of any point in a backup. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Create a data directory for a new cluster with the state at a revision or a time; by default"
                + " the newest. Run it once for each member, with the same point, --initial-cluster and"
                + " --initial-cluster-token.")
public final class BackupRestoreCommand implements Callable<Integer> {
    @Mixin
    private BackupSelection backup;

    @Option(
            names = "--to-revision",
            paramLabel = "REVISION",
            description = "Restore the state just before the next revision.")
    private Long toRevision;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Restore the state at this time, such as 2026-03-01T14:05:00Z, '2026-03-01 14:05 +0200', 14:05"
                            + " or the output of date. Without a zone it is in this host's.")
    private String toTime;

    @Option(names = "--to-index", paramLabel = "INDEX", description = "Restore the state after this log entry.")
    private Long toIndex;

    @Option(
            names = "--to-state",
            paramLabel = "STATE",
            description = "Restore the state that the restore of another member has printed. Needs no --history.")
    private String toState;

    @Mixin
    private RestoreOptions member;

    @Option(
            names = "--bump-revision",
            paramLabel = "COUNT",
            description = "Add this to the restored revision, or for a single member to the highest known one."
                    + " 0 keeps the revision and the history, so that clients"
                    + " see the revision go back (default: continue at least 1000000000 after the highest known"
                    + " revision).")
    private Long bumpRevision;

    @Option(
            names = "--mark-compacted",
            description = "Compact at the increased revision, so that watchers must list again. Implied unless"
                    + " --bump-revision is 0.")
    private boolean markCompacted;

    @Option(names = "--skip-hash-check", hidden = true)
    @SuppressWarnings("UnusedVariable") // a flag of 'snapshot restore'; a backup is always verified
    private boolean skipHashCheck;

    @Spec
    private CommandSpec spec;

    /** {@code expected}: the state that the replay must reach; null for any. */
    private record Checked(Replay replay, StateName expected) implements RestoreSource {
        @Override
        public String fingerprint() {
            return replay.fingerprint();
        }

        @Override
        public void load(PageStore store) {
            replay.load(store);
            if (expected != null && replay.result().digest() != expected.digest()) {
                throw new BackupException("this backup has another timeline at log index " + expected.index()
                        + "; copy the first member's backup directory into it");
            }
        }
    }

    @Override
    public Integer call() throws IOException {
        if (Stream.of(toRevision, toTime, toIndex, toState)
                        .filter(Objects::nonNull)
                        .count()
                > 1) {
            throw new ConfigException("use only one of --to-revision, --to-time, --to-index and --to-state");
        }
        boolean bumps = bumpRevision == null || bumpRevision > 0;
        if (!bumps && (bumpRevision < 0 || markCompacted)) {
            throw new ConfigException("--bump-revision must not be negative, and --mark-compacted needs it positive");
        }
        Long timeMs = toTime == null ? null : BackupSelection.timeMs("--to-time", toTime);
        StateName state = state();
        member.check();
        try (LongTask task = new LongTask(spec.commandLine())) {
            Catalog catalog = backup.read(task);
            BackupTimeline timeline = state == null ? backup.one(catalog) : catalog.holding(state);
            if (toRevision == null && toTime == null && toIndex == null && state == null) {
                timeline.shortfall().ifPresent(task::warn);
            }
            Fallback.run(
                    timeline,
                    listed -> state == null ? target(listed, timeMs) : Target.atIndex(listed, state.index()),
                    target -> restore(new Checked(new Replay(target, task), state), timeline, catalog, task));
        }
        return 0;
    }

    private void restore(Checked source, BackupTimeline timeline, Catalog catalog, LongTask task) throws IOException {
        SnapshotRestore.Result result = member.restore(source, bumpRevision, catalog.revisionMax());
        Replay.Result reached = source.replay.result();
        task.print("replayed to revision " + reached.revision() + ", applied at " + Times.format(reached.timeMs()));
        task.print(member.describe(result));
        if (!member.supersedes()) { // otherwise the other members join the restored member
            task.print("to restore other members to the same state: --to-state "
                    + new StateName(timeline.clusterId(), reached.index(), reached.digest()) + " --bump-revision "
                    + (result.revision() - reached.revision()));
        }
    }

    private StateName state() {
        try {
            return toState == null ? null : StateName.parse(toState);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("--to-state: " + e.getMessage());
        }
    }

    private Target target(BackupTimeline timeline, Long timeMs) throws IOException {
        if (toRevision != null) {
            return Target.atRevision(timeline, toRevision);
        }
        if (timeMs != null) {
            return Target.atTime(timeline, timeMs);
        }
        return toIndex != null ? Target.atIndex(timeline, toIndex) : Target.latest(timeline);
    }
}
