package io.stele.client.internal.request;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes each admitted request to a connection: it numbers it and retries it. A request that no connection takes waits
 * in the {@link CapacityQueue}.
 */
public final class Dispatcher {
    private static final String NO_LEADER =
            "the cluster did not become available in time; it is overloaded or has no leader";
    private static final RandomBackoff RETRY =
            new RandomBackoff(TimeUnit.MILLISECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(100));
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The same while all requests wait for a connection, and none of them is due sooner. */
    private static final long DISCONNECTED_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClientCore client;
    private final ClientSettings settings;
    private final Connector connector;
    private final Router router;
    public final DedupSessions dedupSessions;
    public final ClientMemory budget;
    public final CapacityQueue queue;
    public final CallingThreads callers;
    public final AtomicLong retryCount = new AtomicLong();

    /** Requests that are neither queued nor on a connection: they wait for a deduplication slot, a login or a retry. */
    private final Set<Request> waiting = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isWatching = new AtomicBoolean();

    /** The last timer that was set while there was no connection. Only that one counts. */
    private final AtomicLong slowTimer = new AtomicLong();

    public volatile boolean isClosed;

    Dispatcher(ClientCore client, ClientSettings settings, Connector connector, Router router) {
        this.client = client;
        this.settings = settings;
        this.connector = connector;
        this.router = router;
        budget = new ClientMemory(settings, this::onConsumed);
        queue = new CapacityQueue(this, budget, settings, connector);
        callers = new CallingThreads(client, settings, budget, queue);
        dedupSessions = new DedupSessions(client, settings);
    }

    private void onConsumed() {
        queue.wake();
    }

    /** Back pressure blocks application threads only. */
    boolean mayBlock() {
        return client.mayBlock() && !Unblocked.isInside();
    }

    /** Numbers an admitted write if necessary, and sends the request. Returns false if no connection takes it. */
    boolean dispatch(Request request) {
        if (!isClosed) {
            try {
                request.body.finishEncoding();
            } catch (OutOfMemoryError e) {
                request.fail(ErrorCode.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, "cannot encode the request: " + e);
                return true;
            }
        }
        if (!dedupSessions.appliesTo(request)
                || isClosed
                || request.numbering.isNumbered()
                || dedupSessions.tryAssign(request)) {
            return send(request);
        }
        waiting.add(request); // before numbering it, since another thread may then send it
        if (dedupSessions.assign(request)) {
            return !waiting.remove(request) || send(request);
        }
        watchDeadlines();
        return true;
    }

    /** Sends a request that was admitted earlier, or queues it ahead of new ones. Never blocks. */
    void submit(Request request) {
        waiting.remove(request); // before sending it, since a failure may add it again
        if (request.isSettled()) { // cancelled: it must not overwrite the caller's later writes
            request.drop(true, request.attempts.isUncertain());
        } else if ((!request.is(Trait.PRIORITY) && queue.hasAdmitted()) || !send(request)) {
            queue.addAdmitted(request);
        }
    }

    /** Returns false if the connections are full or there is none. Otherwise the request is sent or has failed. */
    private boolean send(Request request) {
        if (isClosed) {
            giveUp(request);
            return true;
        }
        int use = request.use();
        boolean isSent = router.trySend(request);
        if (isSent && isClosed) { // the network thread may have ended
            request.fail(use, ErrorCode.CANCELLED, Outcome.UNKNOWN, ClientCore.CLOSED);
        }
        return isSent;
    }

    void refuse(Request request, Reason shortage) {
        request.refuse(ErrorCode.RESOURCE_EXHAUSTED, shortage, budget.describe(shortage));
    }

    /** Fails a request that has waited for capacity until its end. */
    void expire(Request request, Reason shortage) {
        if (!isClosed && isConnected()) {
            refuse(request, shortage);
        } else {
            giveUp(request);
        }
    }

    /** Fails a request that is on no connection. */
    void giveUp(Request request) {
        if (isClosed) {
            request.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, ClientCore.CLOSED);
        } else if (isConnected()) {
            request.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, NO_LEADER);
        } else {
            request.refuse(ErrorCode.UNAVAILABLE, Reason.CANNOT_CONNECT, router.cannotConnect());
        }
    }

    public boolean isConnected() {
        return router.isConnected();
    }

    /** Whether a request waits for a connection, and its patience is over, counting at most this much of its wait. */
    public boolean hasLateRequest(long waitedNsMax, boolean countsRenewals, long nowNs) {
        return queue.anyRequest(request -> {
            Deadline deadline = request.deadline;
            long waitedNs = Math.min(waitedNsMax, deadline.timeoutNs() - deadline.remainingNs(nowNs));
            return waitedNs > settings.patienceNs(deadline.timeoutNs())
                    && (countsRenewals || !request.is(Trait.RENEWAL));
        });
    }

    /** Submits from a later task on a network thread, because the current connection may be closing. */
    private void submitSoon(Request request) {
        connector.schedule(() -> submit(request), 0);
    }

    /** Retries a refused request with exponential backoff and jitter. */
    private void retryLater(Request request) {
        waiting.add(request);
        long delayNs = RETRY.delayNs(request.attempts.countBackoff(), settings.scheduler);
        if (request.deadline.isOwn()) {
            delayNs = Math.max(0, Math.min(delayNs, request.deadline.remainingNs(settings.scheduler.nanoTime())));
        }
        connector.schedule(() -> submit(request), delayNs);
        if (isClosed) { // the network thread may have ended
            failWaiting();
        }
    }

    void watchDeadlines() {
        if (isWatching.compareAndSet(false, true)) {
            connector.schedule(this::onExpiryTimer, EXPIRY_INTERVAL_NS);
        }
        if (isClosed) { // closed meanwhile, so the timer may never run
            failWaiting();
        }
    }

    private void onExpiryTimer() {
        isWatching.set(false);
        checkDeadlines();
    }

    /** Thousands of clients lose their member together, and need their time for the handshakes. */
    private void watchSlowly(long delayNs) {
        long timer = slowTimer.incrementAndGet();
        connector.schedule(
                () -> {
                    if (slowTimer.get() == timer) {
                        checkDeadlines();
                    }
                },
                delayNs);
    }

    private void checkDeadlines() {
        if (isClosed) {
            failWaiting(); // closing waits for listeners, which may wait for these requests
            return;
        }
        long nowNs = settings.scheduler.nanoTime();
        List<Request> late = new ArrayList<>();
        boolean mustWatch = dedupSessions.expire(nowNs, late);
        for (Request request : late) {
            waiting.remove(request);
            giveUp(request);
        }
        budget.reclaim();
        if (isConnected() || !queue.hasAdmitted()) { // an attempt in vain would set the fast timer
            queue.drain();
        }
        queue.expire(nowNs);
        if (mustWatch || (!queue.isEmpty() && isConnected())) {
            watchDeadlines();
        } else if (!queue.isEmpty()) {
            boolean isSoon =
                    queue.anyRequest(request -> request.deadline.remainingNs(nowNs) < DISCONNECTED_INTERVAL_NS);
            watchSlowly(isSoon ? EXPIRY_INTERVAL_NS : DISCONNECTED_INTERVAL_NS);
        }
    }

    /** Retries a failed attempt if that is safe and the deadline allows it. Returns false otherwise. */
    boolean retry(Request request, ErrorCode code, Outcome outcome, String text) {
        boolean isNew = !request.attempts.isUncertain();
        request.attempts.onFailed(outcome == Outcome.UNKNOWN && request.body.isWrite());
        if (isClosed || request.deadline.remainingNs(settings.scheduler.nanoTime()) <= 0) {
            return false;
        }
        if (!request.is(Trait.LOGIN)
                && client.authenticator().canRecover(request.attempts.authToken(), text)
                && request.attempts.tryRefreshToken()) {
            retryWithNewToken(request);
            return true;
        }
        if (code == ErrorCode.ABORTED && request.numbering.isNumbered()) {
            dedupSessions.lost(request);
            boolean again = isNew && outcome == Outcome.NOT_APPLIED && !request.is(Trait.NO_OP);
            if (again) {
                waiting.add(request);
                if (dedupSessions.assign(request)) {
                    submitSoon(request);
                } else {
                    watchDeadlines();
                }
            }
            return again;
        }
        ApiError error = ErrorTexts.etcdError(text);
        boolean needsOtherMember =
                settings.isCluster() && (error == ApiError.NOT_FOR_LEARNER || error == ApiError.NOT_LEADER);
        boolean isTransient = code == ErrorCode.UNAVAILABLE || needsOtherMember || error == ApiError.TOO_MANY_REQUESTS;
        if (!isTransient || !(outcome == Outcome.NOT_APPLIED || request.isRepeatable())) {
            return false;
        }
        if (request.attempts.isLost()) {
            waiting.add(request);
            submitSoon(request);
        } else {
            retryLater(request);
        }
        return true;
    }

    /** The write keeps its deduplication number, so an earlier attempt that did succeed is not applied twice. */
    private void retryWithNewToken(Request request) {
        waiting.add(request);
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        var unusedLogin = client.authenticator()
                .refresh(request.attempts.authToken())
                .handle((done, failure) ->
                        failure == null ? refreshed.complete(null) : refreshed.completeExceptionally(failure));
        settings.scheduler.unlessDone(
                refreshed,
                request.deadline.remainingNs(settings.scheduler.nanoTime()),
                () -> refreshed.completeExceptionally(Logins.timedOut()));
        var unused = refreshed.whenComplete((done, failure) -> {
            if (failure == null) {
                retryLater(request);
            } else {
                failWaiting(request, failure instanceof SteleException e ? e : Logins.timedOut());
            }
        });
    }

    /**
     * The request will not be sent again, so a waiting write can take its deduplication slot.
     *
     * @param isInDoubt whether a write in that slot may still be applied
     */
    void settled(Request request, boolean hasFailed, boolean isInDoubt) {
        budget.release(request, hasFailed);
        if (!hasFailed && !request.is(Trait.PRIORITY)) {
            queue.onProgress();
        }
        if (!request.numbering.isNumbered()) {
            return;
        }
        if (isInDoubt) {
            dedupSessions.doubt(request);
            return;
        }
        boolean mustResume = dedupSessions.release(request);
        if (mustResume && hasFailed) {
            connector.schedule(() -> dedupSessions.resume(false), 0); // the current connection may be closing
        } else if (mustResume) {
            dedupSessions.resume(false);
        }
    }

    void failWaiting(Request request, SteleException cause) {
        if (waiting.remove(request)) {
            request.refuse(cause.code(), cause.reason(), cause.getMessage());
        }
    }

    /** Fails the requests that are on no connection. {@link Request#fail} accounts for their earlier attempts. */
    public void failWaiting() {
        List<Request> requests = new ArrayList<>(waiting);
        requests.sort(Comparator.comparingLong(request -> request.deadline.startNs()));
        for (Request request : requests) {
            if (waiting.remove(request)) {
                request.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, ClientCore.CLOSED);
            }
        }
        queue.drain();
    }
}
