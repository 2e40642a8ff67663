package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.backup.agent.Bookmark;
import io.stele.node.Node;
import io.stele.node.diagnostics.BackupStatus;
import io.stele.node.sim.SimThread;
import io.stele.node.snapshot.BackupContext;
import io.stele.simulator.Decision;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.TrackedMember;
import java.io.IOException;
import java.util.SplittableRandom;

/** Runs one member's backup agent, and makes its destination fail, fill up, vanish and hang. */
final class MemberBackup implements SimBackupDirectory.Observer, Bookmark.Storage {
    private static final int STEPS_PER_FAULT = 60;
    private static final int CALLS_PER_ERROR = 200;

    /** The failures that the agent may report. Any other is an exception that it has caught. */
    private static final String EXPECTED = ".*(simulated|abandoned|does not exist|has not responded).*";

    final SimBackupDirectory directory;

    private final ClusterRun run;
    private final BackupCheck check;
    private final TrackedMember member;
    private final MemberThreads threads;
    private final BackupOptions options;
    private final SplittableRandom random;
    private final int slot;
    private MemberClock clock;
    private String bookmark;
    private String syncedBookmark;
    private long missingUntilNs;
    private long fullUntilNs;
    private long hangsUntilNs;

    MemberBackup(ClusterRun run, BackupCheck check, TrackedMember member, MemberThreads threads) {
        this.run = run;
        this.check = check;
        this.member = member;
        this.threads = threads;
        options = run.options.backup;
        random = run.prng.stream(Decision.BACKUP, member.number, 0);
        directory = options.isShared ? check.shared : new SimBackupDirectory();
        slot = run.scheduler.add(this::step);
    }

    BackupContext context() {
        return new BackupContext(options.config, directory.mountedBy(this), this, check::timeMs, options.limits);
    }

    void onOpened(Node node, MemberClock newClock) {
        clock = newClock;
        node.backupFeed().wakers(() -> threads.wakeNode(run.time.nanoTime()), this::wake);
        hangsUntilNs = 0;
        bookmark = random.nextBoolean() ? bookmark : syncedBookmark;
        wake();
    }

    BackupStatus status() {
        return member.node().backupFeed().status(clock.nanoTime());
    }

    @Override
    public void beforeCall(boolean needsSpace) throws IOException {
        long nowNs = run.time.nanoTime();
        if (!isInjecting()) {
            return;
        }
        failIf(nowNs < missingUntilNs, BackgroundFault.BACKUP_DIRECTORY_MISSING);
        failIf(needsSpace && nowNs < fullUntilNs, BackgroundFault.BACKUP_DIRECTORY_FULL);
        failIf(random.nextInt(CALLS_PER_ERROR) == 0, BackgroundFault.BACKUP_CALL_ERROR);
    }

    private void failIf(boolean fails, BackgroundFault fault) throws IOException {
        if (fails) {
            run.coverage.note(fault);
            throw new IOException("simulated failure");
        }
    }

    @Override
    public void onPublished(SimBackupDirectory files, String file) {
        check.onPublished(files, file);
    }

    @Override
    public String read() {
        return bookmark;
    }

    @Override
    public void write(String line, boolean syncs) {
        bookmark = line;
        syncedBookmark = syncs ? line : syncedBookmark;
    }

    private boolean isInjecting() {
        return options.isFaulty && !run.isFaultPhaseOver;
    }

    private void wake() {
        run.scheduler.sooner(slot, run.time.nanoTime() + ClusterOptions.around(random, run.options.fsyncNs));
    }

    private void step() {
        if (!member.isUp() || member.node().backupAgent() == null) {
            return;
        }
        long nowNs = run.time.nanoTime();
        long intervalNs = options.config.intervalMs() * MS_NS;
        if (isInjecting() && random.nextInt(STEPS_PER_FAULT) == 0) {
            long untilNs = nowNs + ClusterOptions.around(random, run.options.faultDurationNs + 4 * intervalNs);
            switch (random.nextInt(3)) {
                case 0 -> missingUntilNs = untilNs;
                case 1 -> fullUntilNs = untilNs;
                default -> {
                    hangsUntilNs = untilNs;
                    run.coverage.note(BackgroundFault.BACKUP_DIRECTORY_HANGS);
                }
            }
        }
        if (threads.isNodeBlocked() || (isInjecting() && nowNs < hangsUntilNs)) {
            run.scheduler.set(slot, nowNs + intervalNs);
            return;
        }
        int work = member.host.step(SimThread.BACKUP);
        check.throwIfViolated();
        String problem = status().problem();
        if (problem != null && !problem.matches(EXPECTED)) {
            throw new Violation("backup", member + " reports: " + problem);
        }
        if (work > 0) {
            wake();
        }
        run.scheduler.sooner(slot, nowNs + MS_NS + member.node().backupAgent().dueNs(intervalNs));
    }
}
