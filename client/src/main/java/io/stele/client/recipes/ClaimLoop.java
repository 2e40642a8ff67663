package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Scheduler;
import java.util.ArrayDeque;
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

    /** Older ones are released. They have not been renewed for as many rounds. */
    private static final int KEPT_MAX = 8;

    /** What becomes of a claim whose round has ended. */
    enum Handover {
        /** It is released before the next claim begins. */
        RELEASE,
        /** It keeps the key, without renewing it, until a later claim has overwritten that. */
        OVERWRITE
    }

    /** What a recipe does with one claim. */
    interface Round {
        /**
         * Called when the key is placed. Returns a future that completes once the claim may be released.
         *
         * @param end completes with the reason when the round must end; the round may complete it too
         */
        CompletableFuture<?> run(Claim claim, CompletableFuture<String> end);
    }

    private final ClientView client;
    private final Scheduler scheduler;
    private final String subject;
    private final Supplier<ClaimRequest> requests;
    private final Round round;
    private final Handover handover;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile CompletableFuture<String> end = CompletableFuture.completedFuture("not started");
    private volatile boolean isStopped;

    /** The pause between rounds, which {@link #stop} cuts short. */
    private volatile CompletableFuture<?> step = finished.copy();

    // Each step of the loop starts the next, so these need no lock.
    private final ArrayDeque<Claim> kept = new ArrayDeque<>();
    private long pauseMaxNs;
    private int failureCount;
    private long nextWarningNs;

    ClaimLoop(ClientView client, String subject, Supplier<ClaimRequest> requests, Handover handover, Round round) {
        this.handover = handover;
        this.client = client;
        this.requests = requests;
        scheduler = Internals.scheduler(client);
        nextWarningNs = scheduler.nanoTime();
        this.subject = subject;
        this.round = round;
    }

    void start() {
        Internals.beforeClose(client, this::stop, finished);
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
        awaitFinished(scheduler, finished, subject);
    }

    static void awaitFinished(Scheduler scheduler, CompletableFuture<Void> finished, String subject) {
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

    private void finish() {
        var unused = CompletableFuture.allOf(kept.stream().map(Claim::release).toArray(CompletableFuture<?>[]::new))
                .whenComplete((released, retriedLater) -> finished.complete(null));
    }

    private void open() {
        if (isOver()) {
            finish();
            return;
        }
        long startNs = scheduler.nanoTime();
        CompletableFuture<String> own = new CompletableFuture<>();
        end = own;
        if (isStopped) {
            own.complete("closed");
        }
        ClaimRequest request = requests.get();
        // After an outage the cluster gives a kept claim's lease one more TTL.
        pauseMaxNs = Math.min(PAUSE_MAX_NS, TimeUnit.SECONDS.toNanos(request.ttl()) / 4);
        Claim claim = Claim.start(request);
        var unusedLoss = claim.lost.thenAccept(own::complete);
        var unused = CompletableFuture.anyOf(claim.placed, own)
                .thenComposeAsync(first -> own.isDone() ? own : run(claim, own), scheduler)
                .exceptionally(Failures::message)
                .thenCompose(why -> {
                    own.complete(why);
                    failureCount = scheduler.nanoTime() - startNs > PAUSE_MAX_NS ? 0 : failureCount;
                    return handover == Handover.OVERWRITE ? keep(claim, why) : claim.release();
                })
                .whenCompleteAsync((released, retriedLater) -> again(claim, own.join()), scheduler);
    }

    private CompletableFuture<Boolean> keep(Claim claim, String why) {
        if (!claim.orphan(why)) {
            return claim.release();
        }
        kept.add(claim);
        return kept.size() > KEPT_MAX ? kept.remove().release() : CompletableFuture.completedFuture(true);
    }

    /** The round begins when no write of an earlier claim can undo its own. */
    private CompletableFuture<String> run(Claim claim, CompletableFuture<String> own) {
        CompletableFuture<?> voided = CompletableFuture.completedFuture(null);
        for (Claim earlier = kept.poll(); earlier != null; earlier = kept.poll()) {
            var unused = earlier.release();
            voided = CompletableFuture.allOf(voided, earlier.over);
        }
        return CompletableFuture.anyOf(voided, own)
                .thenCompose(first -> own.isDone() ? own : round.run(claim, own).thenApply(done -> "ended"));
    }

    private <T> CompletableFuture<T> stoppable(CompletableFuture<T> next) {
        step = next;
        if (isStopped) {
            next.cancel(false);
        }
        return next;
    }

    /** Unless it overwrites the key, the next claim begins only when no write of the last can overtake it. */
    private void again(Claim last, String why) {
        if (isOver()) {
            finish();
            return;
        }
        long nowNs = scheduler.nanoTime();
        if (nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.log(System.Logger.Level.WARNING, "{0} is retrying with a new lease: {1}", subject, why);
        }
        long ceilingNs = Math.min(pauseMaxNs, PAUSE_MIN_NS << Math.min(failureCount++, 10));
        CompletableFuture<Void> pause = scheduler.delay(scheduler.random(ceilingNs / 2, ceilingNs));
        var unused = stoppable(handover == Handover.OVERWRITE ? pause : CompletableFuture.allOf(pause, last.over))
                .whenComplete((passed, stopped) -> {
                    pause.cancel(false);
                    open();
                });
    }
}
