package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Background;
import io.stele.client.internal.Signal;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Runs a recipe on one session after another, until it is stopped or the client is closed. */
final class SessionLoop {
    private static final long PAUSE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long STOP_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final System.Logger LOG = System.getLogger(SessionLoop.class.getName());

    /** What a recipe does during one session. */
    interface Round {
        /**
         * Returns a future that completes once the lease may be revoked.
         *
         * @param end completes with the reason when the round must end; the round may complete it too
         */
        CompletableFuture<?> run(LeaseSession session, CompletableFuture<String> end);
    }

    private final ClientView client;
    private final long ttl;
    private final String subject;
    private final Round round;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile CompletableFuture<String> end = CompletableFuture.completedFuture("not started");
    private volatile boolean isStopped;

    /** The grant or the pause between rounds, which {@link #stop} cuts short. */
    private volatile CompletableFuture<?> step = finished.copy();

    // Each step of the loop starts the next, so these need no lock.
    private int failureCount;
    private long nextWarningNs = System.nanoTime();

    SessionLoop(ClientView client, Duration ttl, String subject, Round round) {
        this.client = client;
        this.ttl = LeaseSession.seconds(ttl);
        this.subject = subject;
        this.round = round;
    }

    void start() {
        client.beforeClose(this::stop, finished);
        Background.EXECUTOR.execute(this::open);
    }

    /** Completes when the loop has ended and has tried to revoke its last lease. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    void stop() {
        isStopped = true;
        Background.complete(end, client.isClosed() ? "the client was closed" : "closed");
        Background.fail(step, new CancellationException());
    }

    /** Waits briefly, even if interrupted, so that the key is gone when the recipe's {@code close} returns. */
    void awaitFinished() {
        Signal<Void> signal = Signal.of(finished);
        Background.unlessDone(signal, STOP_WAIT_NS, () -> signal.complete(null));
        signal.join();
        if (!finished.isDone()) {
            LOG.log(System.Logger.Level.WARNING, "{0} is still closing; its key may stay until its TTL ends", subject);
        }
    }

    private boolean isOver() {
        return isStopped || client.isClosed();
    }

    private void open() {
        if (isOver()) {
            finished.complete(null);
            return;
        }
        var unused = stoppable(LeaseSession.open(client, ttl))
                .thenComposeAsync(this::run, Background.EXECUTOR)
                .exceptionally(failure -> String.valueOf(Failures.cause(failure).getMessage()))
                .thenAcceptAsync(this::again, Background.EXECUTOR);
    }

    private <T> CompletableFuture<T> stoppable(CompletableFuture<T> next) {
        step = next;
        if (isStopped) {
            next.cancel(false);
        }
        return next;
    }

    private CompletableFuture<String> run(LeaseSession session) {
        long startNs = System.nanoTime();
        CompletableFuture<String> own = new CompletableFuture<>();
        end = own;
        var unused = session.lost().thenAccept(own::complete);
        if (isStopped) {
            own.complete("closed");
        }
        return CompletableFuture.completedFuture(session)
                .thenCompose(opened -> round.run(opened, own))
                .handle((done, failure) -> {
                    own.complete(
                            failure == null
                                    ? "ended"
                                    : String.valueOf(Failures.cause(failure).getMessage()));
                    failureCount = System.nanoTime() - startNs > PAUSE_MAX_NS ? 0 : failureCount;
                    return null;
                })
                .thenCompose(done -> session.revoke())
                .handle((revoked, retriedLater) -> own.getNow("ended"));
    }

    private void again(String why) {
        if (isOver()) {
            finished.complete(null);
            return;
        }
        long nowNs = System.nanoTime();
        if (nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.log(System.Logger.Level.WARNING, "{0} is retrying with a new lease: {1}", subject, why);
        }
        long ceilingNs = Math.min(PAUSE_MAX_NS, PAUSE_MIN_NS << Math.min(failureCount++, 10));
        var unused = stoppable(Background.delay(ThreadLocalRandom.current().nextLong(ceilingNs / 2, ceilingNs)))
                .whenComplete((passed, stopped) -> open());
    }
}
