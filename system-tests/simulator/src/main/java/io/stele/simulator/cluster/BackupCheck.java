package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.Span;
import io.stele.backup.restore.Target;
import io.stele.backup.restore.Verification;
import io.stele.index.AbsentKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.simulator.Decision;
import io.stele.simulator.SimTime;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.collections.LongArrayList;

/** What is backed up equals the committed log, and restoring it yields the states that the members had. */
final class BackupCheck {
    private static final long EPOCH_MS = 1_800_000_000_000L;
    private static final long TIMEOUT_NS = 90 * SECOND_NS;
    private static final int RESTORES_PER_TIMELINE = 2;
    private static final int REGION_BYTES = 1024 * 1024;

    final SimBackupDirectory shared = new SimBackupDirectory();

    private final ClusterWorld world;
    private final LongArrayList appliedMs = new LongArrayList();
    private final LongArrayList appliedByMs = new LongArrayList();
    private long cycleBeganMs;

    /** Found inside the agent, which catches all exceptions. */
    private Violation violation;

    BackupCheck(ClusterWorld world) {
        this.world = world;
    }

    /** The wall clock of all members. */
    long timeMs() {
        return EPOCH_MS + (world.time.nanoTime() - SimTime.BEGIN_NS) / MS_NS;
    }

    /** A duty cycle begins, in which time may pass. */
    void onNodeTurn() {
        cycleBeganMs = timeMs();
    }

    /** The next entry was applied for the first time. */
    void onApplied() {
        appliedMs.addLong(cycleBeganMs);
        appliedByMs.addLong(timeMs());
    }

    void onPublished(SimBackupDirectory directory, String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        BackupFile file = BackupFile.parse(path.substring(0, path.lastIndexOf('/')), name);
        Series series = Series.parse(directory, path.substring(0, path.indexOf('/')));
        try {
            if (file == null && !path.equals(series.ownerMarkPath())) {
                checkIdleMark(SegmentReader.readPoint(directory, series.clusterId(), path));
            } else if (file != null && !file.isSnapshot()) {
                checkSegment(series, file);
            }
        } catch (IOException | BackupException e) {
            violation = new Violation("backup", path + ": " + e.getMessage(), e);
        }
    }

    void throwIfViolated() {
        if (violation != null) {
            throw violation;
        }
    }

    /** After the recovery: the backup catches up, and all of it can be restored. */
    void finish(List<SimMember> members) {
        long lastIndex = world.prefix.lastIndex();
        world.runUntil(
                "a complete backup",
                TIMEOUT_NS,
                () -> members.stream()
                        .allMatch(member -> member.isUp()
                                && member.applied() >= lastIndex
                                && member.backup.status().lagMs() == 0
                                && member.backup.status().problem() == null));
        SimBackupDirectory merged = new SimBackupDirectory();
        world.members.forEach(member -> merged.merge(member.backup.directory));
        try {
            List<BackupTimeline> timelines =
                    Catalog.read(merged, warning -> fail(warning)).timelines();
            for (BackupTimeline timeline : timelines) {
                check(timeline);
            }
            checkCoverage(timelines, lastIndex);
            restoreUnderClients(timelines, members.get(0));
        } catch (IOException | BackupException e) {
            throw new Violation("backup", e.getMessage(), e);
        }
    }

    private void checkIdleMark(Point mark) {
        if (mark.index() < appliedByMs.size() && appliedByMs.getLong((int) mark.index()) < mark.timeMs()) {
            throw new BackupException("entry " + (mark.index() + 1) + " was applied before the time of this idle mark");
        }
    }

    /** No run with a backup recovers or copies its cluster, so no fault justifies a fork. */
    private void checkSegment(Series series, BackupFile file) throws IOException {
        if (series.isFork()) {
            throw new BackupException("a cluster with one timeline has begun a fork");
        }
        try (SegmentReader entry = new SegmentReader(series.store(), series.clusterId(), file)) {
            while (entry.next()) {
                checkCommitted(entry);
            }
        }
    }

    private void checkCommitted(SegmentReader entry) {
        long index = entry.index();
        if (index > world.prefix.lastIndex()) {
            throw new BackupException("entry " + index + " is not committed");
        }
        CommittedPrefix.Applied committed = world.prefix.entry(index);
        byte[] payload = new byte[entry.length()];
        entry.buffer().getBytes(entry.offset(), payload);
        if (committed.term() != entry.term()
                || committed.type() != entry.type()
                || !Arrays.equals(committed.payload(), payload)) {
            throw new BackupException("entry " + index + " differs from the committed one");
        }
        if (entry.timeMs() < appliedMs.getLong((int) index - 1)) {
            throw new BackupException("entry " + index + " is dated before it was applied");
        }
    }

    private void check(BackupTimeline timeline) throws IOException {
        for (String problem : new Verification(Progress.NONE, this::restore).problemsOf(timeline)) {
            if (!problem.startsWith("gap") && !timeline.spans().isEmpty()) {
                fail(problem);
            }
        }
        SplittableRandom random = world.random(Decision.BACKUP, -1);
        List<Span> spans = timeline.spans();
        for (int i = 0; i < RESTORES_PER_TIMELINE && !spans.isEmpty(); i++) {
            Span span = spans.get(random.nextInt(spans.size()));
            long revision = random.nextLong(span.first().revision(), span.last().revision() + 1);
            Replay replay = new Replay(Target.atRevision(timeline, revision), Progress.NONE);
            restore(replay);
            if (replay.result().revision() != revision) {
                fail("a restore to revision " + revision + " has reached " + replay.result());
            }
        }
    }

    /**
     * The end is always covered. So is all after the first snapshot, unless the destination failed, files expired, or a
     * member lost or released entries that it had applied.
     */
    private void checkCoverage(List<BackupTimeline> timelines, long lastIndex) {
        boolean hasGap =
                timelines.stream().anyMatch(timeline -> !timeline.gaps().isEmpty());
        if (timelines.stream()
                .flatMap(timeline -> timeline.spans().stream())
                .noneMatch(span -> span.last().index() >= lastIndex)) {
            fail("entry " + lastIndex + " cannot be restored");
        }
        BackupOptions options = world.options.backup;
        boolean mayHaveGap =
                options.isFaulty || options.expires() || world.options.rotMax > 0 || world.options.fillsDisks();
        if (!mayHaveGap && (hasGap || timelines.size() > 1)) {
            fail("it is not one history without a gap: "
                    + timelines.stream()
                            .map(timeline -> timeline.summary() + " " + timeline.gaps())
                            .toList());
        }
        world.coverage.note(hasGap ? Sometimes.BACKUP_HAD_GAP : Sometimes.BACKUP_HAD_NO_GAP);
    }

    private void restoreUnderClients(List<BackupTimeline> timelines, SimMember member) {
        SplittableRandom random = world.random(Decision.BACKUP, -4);
        List<BackupTimeline> restorable = timelines.stream()
                .filter(timeline -> !timeline.spans().isEmpty())
                .toList();
        BackupTimeline timeline = restorable.get(random.nextInt(restorable.size()));
        Span span = timeline.spans().get(random.nextInt(timeline.spans().size()));
        long index = random.nextLong(span.first().index(), span.last().index() + 1);
        new RestoreCheck(world, member).run(Target.atIndex(timeline, index));
    }

    private void restore(Replay replay) {
        MachineLimits limits = world.options.machineLimits(new MachineLimits(), 0);
        try (PageStore store =
                PageStore.open(new SimDisk().mount(), new PageStoreContext().regionBytes(REGION_BYTES))) {
            replay.limits(limits).load(store);
            world.divergence.check("the backup", new StateMachine(store, new AbsentKeyIndex(), limits));
        }
    }

    private static void fail(String problem) {
        throw new Violation("backup", problem);
    }
}
