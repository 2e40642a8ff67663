package io.stele.admin.migrate;

import io.stele.transport.source.KeySourceException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Moves the clients from etcd to the cluster that follows it, in {@linkplain Step steps}.
 *
 * <p>The point of no return is the start of the stop command, or the loss of etcd's quorum. Before it, any failure
 * disarms the alarm. After it, a failure only leads back to an earlier step, and the alarm is never disarmed. An alarm
 * that is found at the start counts as past the point, because an earlier run's stop command may still be at work.
 *
 * <p>Stele serves only if the {@link ReadOnlyGuard} has seen no change from the last copy until etcd's end. No record
 * can replace that, because anyone can disarm the alarm while no command runs.
 */
public final class TakeOver {
    private static final long POLL_MS = 20;
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(5);
    private static final String NEEDS_ETCD =
            "; Stele may lack etcd's last changes, so start etcd's members if they have stopped";

    /** In their order. */
    private enum Step {
        /** Runs the checks, catches up and compares all keys, while etcd serves. Only this grows with the data. */
        CHECK(NEEDS_ETCD),
        /** Makes etcd refuse writes. It still answers reads and keep-alives. */
        READ_ONLY(NEEDS_ETCD),
        /** Copies the last changes, and begins to guard the alarm at every member. */
        COPY(NEEDS_ETCD),
        /** Starts the stop command, if there is one. */
        STOP(""),
        /** Guards the alarm until every member has stopped. */
        GUARD(NEEDS_ETCD),
        /** Makes Stele serve. */
        SERVE("; etcd has stopped, and the take-over waits for Stele"),
        DONE("");

        /** What follows the text of a failure after the point of no return. */
        final String remedy;

        Step(String remedy) {
            this.remedy = remedy;
        }

        /** Where the take-over goes on after such a failure. */
        Step resumption() {
            return switch (this) {
                case CHECK, STOP, DONE -> this;
                case READ_ONLY, COPY, GUARD -> READ_ONLY;
                case SERVE -> GUARD; // a member of etcd may start again meanwhile
            };
        }
    }

    /** Time, which a test replaces. */
    interface Clock {
        default long nowNs() {
            return System.nanoTime();
        }

        default void pause() throws InterruptedException {
            Thread.sleep(POLL_MS);
        }
    }

    private final Parties parties;
    private final StopCommand stopCommand;
    private final Clock clock;
    private final Consumer<String> out;
    private final CountDownLatch ended = new CountDownLatch(1);

    /**
     * Each thread sets one of these and then reads the other, so an interruption never leaves an alarm that it could
     * disarm.
     */
    private volatile boolean isInterrupted;

    private volatile boolean mayBeReadOnly;

    private boolean isPastThePoint;
    private ReadOnlyGuard guard;

    /** What the take-over has last said that it waits for. */
    private Object awaited;

    private long reminderNs;

    /**
     * A take-over between real clusters.
     *
     * @param stopCommand stops all of etcd's members; with null, the operator does
     * @param out gets lines for the operator
     */
    public static TakeOver of(Clusters clusters, String stopCommand, Consent consent, Consumer<String> out) {
        return new TakeOver(
                new LiveParties(clusters, consent, stopCommand != null, out),
                new ShellStopCommand(stopCommand),
                new Clock() {},
                out);
    }

    TakeOver(Parties parties, StopCommand stopCommand, Clock clock, Consumer<String> out) {
        this.parties = parties;
        this.stopCommand = stopCommand;
        this.clock = clock;
        this.out = out;
    }

    /** Returns when Stele serves. */
    public void run() throws IOException, InterruptedException {
        Step step = Step.CHECK;
        try (parties) {
            try {
                while (step != Step.DONE) {
                    step = attempt(step);
                }
            } finally {
                leave(step);
            }
        } finally {
            ended.countDown();
        }
    }

    /** Runs only the checks. They copy changes into Stele, as following does, and change nothing in etcd. */
    public void dryRun() throws IOException, InterruptedException {
        try (parties) {
            if (check() == Step.READ_ONLY) {
                out.accept("all checks have passed; this dry run has changed nothing in etcd");
            }
        }
    }

    /** Makes Stele serve on the operator's word that etcd has stopped while it was read-only at this revision. */
    public void finish(long revision) throws IOException {
        try (parties) {
            if (!parties.isDone()) {
                parties.requireStopped();
                if (serve(revision) != Step.DONE) {
                    throw new KeySourceException("Stele is not at revision " + revision
                            + "; start etcd's members again, and take over without --stopped-at");
                }
            }
        }
    }

    /**
     * For a signal, on another thread. Returns when the process may end: before the point of no return once the alarm
     * is lifted, and after it once Stele serves, or once the stop command has ended and nothing else happens.
     */
    public void interrupt() throws InterruptedException {
        requestEnd();
        if (mayBeReadOnly) {
            ended.await();
        }
    }

    void requestEnd() {
        isInterrupted = true;
    }

    private Step attempt(Step step) throws IOException, InterruptedException {
        mayBeReadOnly = step != Step.CHECK;
        if (isInterrupted && !isPastThePoint) {
            throw new KeySourceException("interrupted");
        }
        try {
            return switch (step) {
                case CHECK -> check();
                case READ_ONLY -> makeReadOnly();
                case COPY -> copy();
                case STOP -> stop();
                case GUARD -> guard();
                case SERVE -> serve(guard.revision());
                case DONE -> step;
            };
        } catch (IOException e) {
            if (!isPastThePoint) {
                throw e;
            }
            await(step.remedy, e.getMessage() + step.remedy);
            return step.resumption();
        }
    }

    private Step check() throws IOException, InterruptedException {
        if (parties.isDone()) {
            return Step.DONE;
        }
        if (parties.isReadOnly()) {
            isPastThePoint = true;
            out.accept("etcd is still read-only since an earlier take-over");
        }
        stopCommand.check();
        parties.check(isPastThePoint);
        return Step.READ_ONLY;
    }

    private Step makeReadOnly() throws IOException, InterruptedException {
        parties.makeReadOnly(true);
        return Step.COPY;
    }

    private Step copy() throws IOException, InterruptedException {
        CloseHelper.close(guard);
        guard = parties.copyRest(isPastThePoint);
        guard.begin();
        out.accept("etcd is fenced at revision " + guard.revision()
                + ", and Stele has the same revision, leases, users and roles");
        return Step.STOP;
    }

    private Step stop() throws IOException {
        isPastThePoint |= stopCommand.start();
        return Step.GUARD;
    }

    private Step guard() throws IOException, InterruptedException {
        StopCommand.Progress progress = stopCommand.progress();
        ReadOnlyGuard.Survey survey = guard.survey(progress.hasSucceeded());
        isPastThePoint |= !survey.hasQuorum();
        if (survey.hasStopped()) {
            return Step.SERVE;
        }
        await(progress, "writes are paused: " + progress.text() + ". " + survey.text());
        return Step.GUARD;
    }

    private Step serve(long revision) throws IOException {
        if (!parties.serve(revision)) { // 'stele migrate follow' has copied a write that the guard has not seen
            return Step.READ_ONLY;
        }
        out.accept("etcd has stopped, and Stele serves from revision " + revision + "; never start etcd again");
        return Step.DONE;
    }

    /** Says what the take-over waits for: when that changes, and as a reminder. */
    private void await(Object subject, String line) throws InterruptedException {
        boolean isReminder = subject.equals(awaited);
        if (!isReminder || clock.nowNs() - reminderNs >= 0) {
            awaited = subject;
            reminderNs = clock.nowNs() + REMINDER_NS;
            out.accept(line);
            if (isReminder && isInterrupted && !stopCommand.progress().isRunning()) {
                throw new KeySourceException("interrupted");
            }
        }
        clock.pause();
    }

    private void leave(Step step) throws InterruptedException {
        CloseHelper.close(guard);
        if (step == Step.DONE) {
            return;
        }
        if (isPastThePoint) {
            out.accept("the take-over is past its point of no return, and has not disarmed the alarm; run it again");
        } else if (mayBeReadOnly) {
            lift();
        }
    }

    private void lift() throws InterruptedException {
        try {
            parties.makeReadOnly(false);
            out.accept("the take-over was given up: etcd takes writes again, and Stele still follows it");
        } catch (IOException | KeySourceException e) {
            out.accept("etcd may still be read-only (" + e.getMessage()
                    + "); start etcd's members if they have stopped, and run the take-over again");
        }
    }
}
