package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.UnavailableException;
import java.io.IOException;

/**
 * Repeats a replay with other files when one is damaged, is not delivered, or expires while it is being read. It never
 * settles for an earlier state than was asked for, and suggests one only if the destination delivered every file.
 */
public final class Fallback {
    private static final int ATTEMPTS_MAX = 100;

    /** Chooses what to replay. */
    @FunctionalInterface
    public interface Plan {
        /** Null if there is nothing to do. */
        Target target(BackupTimeline timeline) throws IOException;
    }

    /** Replays into an empty store, and leaves nothing behind if that fails. */
    @FunctionalInterface
    public interface Attempt {
        void run(Target target) throws IOException;
    }

    private Fallback() {}

    /** Returns the target that was reached; null if the plan had none. */
    public static Target run(BackupTimeline listed, Plan plan, Attempt attempt) throws IOException {
        try {
            return repeat(listed, plan, attempt);
        } catch (BackupException e) {
            throw listed.reading().verdictOn(e);
        }
    }

    private static Target repeat(BackupTimeline listed, Plan firstPlan, Attempt attempt) throws IOException {
        BackupTimeline timeline = listed;
        Plan plan = firstPlan;
        UnusableFileException failure = null;
        Target failed = null;
        for (int count = 0; count < ATTEMPTS_MAX; count++) {
            Target target = null;
            try {
                target = plan(plan, timeline, failure);
                if (target == null) {
                    return null;
                }
                if (failed != null) {
                    requireOtherFiles(failed, failure, target);
                    timeline.reading()
                            .warn(failure.getMessage() + "; trying again from "
                                    + timeline.reading().describe(target.snapshot()));
                }
                attempt.run(target);
                return target;
            } catch (UnusableFileException e) {
                if (failure != null && e.file().equals(failure.file())) {
                    throw e;
                }
                failure = e;
                failed = target;
            } catch (UnavailableException e) {
                if (target == null || e.file() == null) {
                    throw e;
                }
                timeline.reading().onUnavailable(e);
                plan = target::in; // without that file, a time might be taken for an earlier state
                failure = new UnusableFileException(e.file(), e.problem(), null);
                failed = target;
            }
            if (failure.file().isSnapshot() || failure.getCause() == null) {
                timeline.reading().setAside(failure.file(), failure.getMessage());
            }
            timeline = timeline.relisted();
        }
        throw failure;
    }

    private static Target plan(Plan plan, BackupTimeline timeline, UnusableFileException failure) throws IOException {
        try {
            return plan.target(timeline);
        } catch (UnusableFileException e) {
            throw e;
        } catch (BackupException e) {
            throw failure == null
                    ? e
                    : new BackupException(failure.getMessage() + "; without it, " + e.getMessage(), e);
        }
    }

    /** The cursor has already tried every copy of a segment that it could not read. */
    private static void requireOtherFiles(Target failed, UnusableFileException failure, Target next)
            throws IOException {
        BackupTimeline timeline = next.timeline();
        boolean hasOtherCopy = false;
        if (timeline.reading().problemOf(failure.file()) != null) {
            for (BackupFile segment :
                    LogCursor.segmentsAfter(timeline.series(), failure.file().afterIndex())) {
                hasOtherCopy |= timeline.reading().problemOf(segment) == null;
            }
        }
        if (next.snapshot().equals(failed.snapshot()) && !hasOtherCopy) {
            throw failure;
        }
    }
}
