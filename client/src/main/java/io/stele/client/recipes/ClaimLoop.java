package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.Scheduler;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs a recipe on one claim after another, until it is stopped or the client is closed. */
final class ClaimLoop {
    private static final long PAUSE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long STOP_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final System.Logger LOG = System.getLogger(ClaimLoop.class.getName());

    /** What a recipe does with one claim. */
    interface Round {
        /**
         * Called when the key is placed. Returns a future that completes once the claim may be released.
         *
         * @param end completes with the reason when the round must end; the round may complete it too
         */
        CompletableFuture<?> run(Share share, CompletableFuture<String> end);
    }

    private final ClientView client;
    private final Scheduler scheduler;
    private final String subject;
    private final Supplier<ClaimRequest> requests;
    private final Round round;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile CompletableFuture<String> end = CompletableFuture.completedFuture("not started");
    private volatile boolean isStopped;

    /** The pause between rounds, which {@link #stop} cuts short. */
    private volatile CompletableFuture<?> step = finished.copy();

    // Each step of the loop starts the next, so these need no lock.
    private int failureCount;
    private long nextWarningNs;

    ClaimLoop(ClientView client, String subject, Supplier<ClaimRequest> requests, Round round) {
        this.client = client;
        this.requests = requests;
        scheduler = client.scheduler();
        nextWarningNs = scheduler.nanoTime();
        this.subject = subject;
        this.round = round;
    }

    void start() {
        client.beforeClose(this::stop, finished);
        scheduler.execute(this::open);
    }

    /** Completes when the loop has ended and has tried to delete its last key. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    void stop() {
        isStopped = true;
        scheduler.complete(end, client.isClosed() ? "the client was closed" : "closed");
        scheduler.fail(step, new CancellationException());
    }

    /** Waits briefly, even if interrupted, so that the key is gone when the recipe's {@code close} returns. */
    void awaitFinished() {
        CompletableFuture<Void> signal = finished.copy();
        scheduler.unlessDone(signal, STOP_WAIT_NS, () -> signal.complete(null));
        scheduler.awaitUninterruptibly(signal);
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
        long startNs = scheduler.nanoTime();
        CompletableFuture<String> own = new CompletableFuture<>();
        end = own;
        if (isStopped) {
            own.complete("closed");
        }
        Share share = Claim.start(requests.get());
        var unusedLoss = share.lost.thenAccept(own::complete);
        var unused = CompletableFuture.anyOf(share.claim.placed, own)
                .thenComposeAsync(first -> own.isDone() ? own : run(share, own), scheduler)
                .exceptionally(Failures::message)
                .thenCompose(why -> {
                    own.complete(why);
                    failureCount = scheduler.nanoTime() - startNs > PAUSE_MAX_NS ? 0 : failureCount;
                    return share.release();
                })
                .whenCompleteAsync((released, retriedLater) -> again(share.claim, own.join()), scheduler);
    }

    private CompletableFuture<String> run(Share share, CompletableFuture<String> own) {
        return round.run(share, own).thenApply(done -> "ended");
    }

    private <T> CompletableFuture<T> stoppable(CompletableFuture<T> next) {
        step = next;
        if (isStopped) {
            next.cancel(false);
        }
        return next;
    }

    /** The next claim begins only when no write of the last can overtake it. */
    private void again(Claim last, String why) {
        if (isOver()) {
            finished.complete(null);
            return;
        }
        long nowNs = scheduler.nanoTime();
        if (nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.log(System.Logger.Level.WARNING, "{0} is retrying with a new lease: {1}", subject, why);
        }
        long ceilingNs = Math.min(PAUSE_MAX_NS, PAUSE_MIN_NS << Math.min(failureCount++, 10));
        CompletableFuture<Void> pause = scheduler.delay(scheduler.random(ceilingNs / 2, ceilingNs));
        var unused = stoppable(CompletableFuture.allOf(pause, last.over)).whenComplete((passed, stopped) -> {
            pause.cancel(false);
            open();
        });
    }
}
