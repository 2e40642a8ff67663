package io.stele.client;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.Unblocked;
import io.stele.transport.ApiError;
import io.stele.transport.ErrorTexts;
import io.stele.transport.HeapBuffer;
import io.stele.transport.SendResult;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Takes each request to a connection: it admits it, holds it while there is no connection, and retries it. */
final class Dispatcher {
    private static final String NO_LEADER = "the cluster did not become available in time; it may have no leader";
    private static final long RETRY_MIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long RETRY_MAX_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SteleClient client;
    private final ClientContext context;
    private final Connector connector;
    private final ConnectionSlot[] connectionSlots;
    final DedupSessions dedupSessions;
    final Backlog backlog;
    final Capacity capacity;
    final AtomicLong retryCount = new AtomicLong();
    private final ConcurrentLinkedQueue<CompletableFuture<Void>> capacityWaiters = new ConcurrentLinkedQueue<>();

    /** Requests that are on no connection at the moment: they wait for one, for a session slot or for a retry. */
    private final Set<Request> waiting = ConcurrentHashMap.newKeySet();

    /** The waiting requests that need a connection. */
    private final ConcurrentLinkedQueue<Request> parked = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isWatching = new AtomicBoolean();
    volatile boolean isClosed;

    Dispatcher(SteleClient client, ClientContext context, Connector connector, ConnectionSlot[] connectionSlots) {
        this.client = client;
        this.context = context;
        this.connector = connector;
        this.connectionSlots = connectionSlots;
        capacity = new Capacity(context);
        backlog = new Backlog(this, context.scheduler, context.requestTimeoutNs);
        dedupSessions = new DedupSessions(client, context);
    }

    void admit(Request request) {
        CallbackQueue queue = client.callbacks().queue();
        if (queue.isBacklogged()
                && !isClosed
                && !request.hasPriority
                && (context.failFast || (mayBlock() && !queue.awaitBacklog(request.deadlineNs)))) {
            request.refuse(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    Reason.TOO_MANY_RESULTS,
                    "too many requests wait for their callbacks");
            return;
        }
        if ((backlog.isEmpty() || request.hasPriority) && dispatch(request)) {
            return;
        }
        // A request that fails fast does so for the limits, and not for a busy socket.
        boolean mayRefuse = !isClosed && !request.isAdmitted && !(context.failFast && tryAdmit(request));
        if (mayRefuse && context.failFast) {
            refuse(request);
        } else if (mayRefuse && !request.hasPriority && !mayBlock() && backlog.isFull()) {
            request.refuse(ErrorCode.RESOURCE_EXHAUSTED, Reason.BACKLOG_FULL, Backlog.FULL);
        } else {
            if (!mayBlock()) {
                request.shrink();
            }
            CountDownLatch left = enqueue(request);
            if (mayBlock() && !context.failFast) {
                Backlog.await(left);
            }
        }
    }

    /** Admits a request for which {@link #hasCapacity} held when its encoding began. Never blocks. */
    void admitClaimed(Request request) {
        capacity.acquire(request.length);
        request.isAdmitted = true;
        if (!dispatch(request)) {
            enqueue(request);
        }
    }

    /** Whether a new request would be admitted at once. A closed client fails it at once. */
    boolean hasCapacity() {
        return isClosed || (backlog.isEmpty() && capacity.isAvailable() && !areConnectionsFull());
    }

    private boolean areConnectionsFull() {
        for (ConnectionSlot slot : connectionSlots) {
            MemberConnection connection = slot.connection();
            if (connection == null || !connection.isFull()) {
                return false;
            }
        }
        return true;
    }

    private boolean tryAdmit(Request request) {
        request.isAdmitted = request.isAdmitted || capacity.tryAcquire(request.length, request.hasPriority);
        return request.isAdmitted;
    }

    CompletableFuture<Void> awaitCapacity() {
        if (admitsFutures()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> available = client.newCompoundFuture();
        capacityWaiters.add(available);
        onCapacity();
        watchDeadlines();
        return available;
    }

    private boolean admitsFutures() {
        return isClosed || (hasCapacity() && !client.callbacks().queue().isBacklogged());
    }

    /** Requests may have ended. */
    void onCapacity() {
        backlog.drain();
        while (!capacityWaiters.isEmpty() && admitsFutures()) {
            CompletableFuture<Void> waiter = capacityWaiters.poll();
            if (waiter != null) {
                client.callbacks().execute(() -> waiter.complete(null));
            }
        }
    }

    /** Back pressure blocks application threads only. */
    private boolean mayBlock() {
        return client.mayBlock() && !Unblocked.isInside();
    }

    /** Admits a request, numbers a write if necessary, and sends it. Returns false if there is no capacity. */
    boolean dispatch(Request request) {
        if (!request.isInternal && !isClosed) {
            if (!tryAdmit(request)) {
                return false;
            }
            try {
                request.finishEncoding();
            } catch (OutOfMemoryError e) {
                request.fail(ErrorCode.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, "cannot encode the request: " + e);
                return true;
            }
        }
        if (!dedupSessions.appliesTo(request)
                || isClosed
                || request.dedupSession != null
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
            request.drop(true, request.isUncertain());
        } else if ((!request.hasPriority && backlog.hasRetries()) || !send(request)) {
            enqueue(request);
        }
    }

    private CountDownLatch enqueue(Request request) {
        boolean isFirst = backlog.isEmpty();
        CountDownLatch left = backlog.add(request);
        if (isFirst) { // the last reply may have arrived since the failed dispatch
            connector.execute(backlog::drain);
        }
        watchDeadlines();
        return left;
    }

    /** Returns false if there is no capacity. Otherwise the request is sent, waits for a connection or has failed. */
    private boolean send(Request request) {
        if (isClosed) {
            giveUp(request);
            return true;
        }
        int use = request.use();
        int result = trySend(request);
        if (result == SendResult.QUEUED) {
            if (isClosed) { // the network thread may have ended
                request.fail(use, ErrorCode.CANCELLED, Outcome.UNKNOWN, SteleClient.CLOSED);
            }
            return true;
        }
        if (result == SendResult.BACK_PRESSURED) {
            return false;
        }
        park(request);
        return true;
    }

    void refuse(Request request) {
        Reason shortage = capacity.shortage();
        request.refuse(ErrorCode.RESOURCE_EXHAUSTED, shortage, capacity.describe(shortage));
    }

    /** Fails a request that is on no connection. */
    void giveUp(Request request) {
        if (isClosed) {
            request.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, SteleClient.CLOSED);
        } else if (isConnected()) {
            request.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, NO_LEADER);
        } else {
            request.refuse(ErrorCode.UNAVAILABLE, Reason.CANNOT_CONNECT, client.cannotConnect());
        }
    }

    private int trySend(Request request) {
        int result = SendResult.NOT_CONNECTED;
        int first = connectionSlots.length == 1 ? 0 : Math.floorMod(request.threadId, connectionSlots.length);
        for (int i = 0; i < connectionSlots.length; i++) {
            ConnectionSlot slot = connectionSlots[(first + i) % connectionSlots.length];
            MemberConnection connection = slot.connection();
            if (connection == null) {
                continue;
            }
            ServerIdentity identity = connection.identity();
            if (request.frame.capacity() > identity.frameLengthMax()) {
                ApiError error = ApiError.REQUEST_TOO_LARGE;
                request.fail(error.code(), Outcome.NOT_APPLIED, error.text());
                return SendResult.QUEUED;
            }
            if (request.isLogin && !connection.supportsAuth()) {
                ApiError error = ApiError.AUTH_NOT_ENABLED;
                request.fail(error.code(), Outcome.NOT_APPLIED, error.text());
                return SendResult.QUEUED;
            }
            if (request.needsIndexes && !connection.supportsIndexes()) {
                request.fail(ErrorCode.UNIMPLEMENTED, Outcome.NOT_APPLIED, IndexFrames.unsupported(identity));
                return SendResult.QUEUED;
            }
            request.identity = identity;
            request.authToken = client.authenticator().token();
            request.isLost = false;
            result = slot.send(request, connection);
            if (result == SendResult.QUEUED) {
                return result;
            }
        }
        return result == SendResult.CLOSED ? SendResult.NOT_CONNECTED : result;
    }

    /** Holds a request until a connection opens. */
    private void park(Request request) {
        waiting.add(request);
        parked.add(request);
        if (isConnected()) { // a connection opened after the failed attempt
            sendParked();
        }
        watchDeadlines();
    }

    boolean isConnected() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            if (connectionSlot.connection() != null) {
                return true;
            }
        }
        return false;
    }

    /** Tries each currently parked request once. It may be parked again. */
    void sendParked() {
        for (int i = parked.size(); i > 0; i--) {
            Request request = parked.poll();
            if (request == null) {
                return;
            }
            submitSoon(request);
        }
    }

    /** Submits from a later task on a network thread, because the current connection may be closing. */
    private void submitSoon(Request request) {
        connector.schedule(() -> submit(request), 0);
    }

    /** Sends a read again as an ordinary request. Runs no application code. */
    void repeatOnLeader(Request request) {
        retryCount.incrementAndGet();
        request.isPointRead = false;
        request.restart();
        waiting.add(request);
        submitSoon(request);
    }

    /** Retries a refused request with exponential backoff and jitter. */
    private void retryLater(Request request) {
        long ceilingNs = Math.min(RETRY_MAX_NS, RETRY_MIN_NS << Math.min(request.attemptCount, 10));
        request.attemptCount++;
        waiting.add(request);
        long delayNs = context.scheduler.random(ceilingNs / 2, ceilingNs + 1);
        if (request.hasOwnTimeout()) {
            delayNs = Math.max(0, Math.min(delayNs, request.deadlineNs - context.scheduler.nanoTime()));
        }
        connector.schedule(() -> submit(request), delayNs);
        if (isClosed) { // the network thread may have ended
            failWaiting();
        }
    }

    private void watchDeadlines() {
        if (isWatching.compareAndSet(false, true)) {
            connector.schedule(this::expire, EXPIRY_INTERVAL_NS);
        }
        if (isClosed) { // closed meanwhile, so the timer may never run
            failWaiting();
        }
    }

    private void expire() {
        isWatching.set(false);
        if (isClosed) {
            failWaiting(); // closing waits for listeners, which may wait for these requests
            return;
        }
        long nowNs = context.scheduler.nanoTime();
        List<Request> late = new ArrayList<>();
        boolean mustWatch = dedupSessions.expire(nowNs, late);
        for (int i = parked.size(); i > 0; i--) {
            Request request = parked.poll();
            if (request != null && request.isOver(nowNs)) {
                late.add(request);
            } else if (request != null) {
                parked.add(request);
                mustWatch = true;
            }
        }
        for (Request request : late) {
            waiting.remove(request);
            giveUp(request);
        }
        if (!parked.isEmpty() && isConnected()) { // a connection opened during the loop above
            sendParked();
        }
        onCapacity();
        backlog.expire(nowNs);
        if (mustWatch || !backlog.isEmpty() || !capacityWaiters.isEmpty()) {
            watchDeadlines();
        }
    }

    /** Retries a failed attempt if that is safe and the deadline allows it. Returns false otherwise. */
    boolean retry(Request request, ErrorCode code, Outcome outcome, String text) {
        boolean isNew = !request.isUncertain();
        if (outcome == Outcome.UNKNOWN) {
            request.onUncertain();
        }
        if (isClosed || outcome == Outcome.APPLIED || request.deadlineNs - context.scheduler.nanoTime() <= 0) {
            return false;
        }
        if (!request.isLogin
                && client.authenticator().canRecover(request.authToken, text)
                && request.tokenRefreshCount++ < Authenticator.REFRESHES_MAX) {
            retryWithNewToken(request);
            return true;
        }
        if (code == ErrorCode.ABORTED && request.dedupSession != null) {
            dedupSessions.lost(request);
            boolean again = isNew && outcome == Outcome.NOT_APPLIED && !request.isFence;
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
        boolean needsOtherMember = context.isCluster() && error == ApiError.NOT_FOR_LEARNER;
        boolean isTransient = code == ErrorCode.UNAVAILABLE || needsOtherMember || error == ApiError.TOO_MANY_REQUESTS;
        if (!isTransient || !(outcome == Outcome.NOT_APPLIED || request.isRepeatable())) {
            return false;
        }
        if (request.isLost) {
            waiting.add(request);
            submitSoon(request);
        } else {
            retryLater(request);
        }
        return true;
    }

    /** The write keeps its session and sequence, so an earlier attempt that did succeed is not applied twice. */
    private void retryWithNewToken(Request request) {
        waiting.add(request);
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        var unusedLogin = client.authenticator()
                .refresh(request.authToken)
                .handle((done, failure) ->
                        failure == null ? refreshed.complete(null) : refreshed.completeExceptionally(failure));
        context.scheduler.unlessDone(
                refreshed,
                request.deadlineNs - context.scheduler.nanoTime(),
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
     * The request will not be sent again, so a waiting write can take its session slot.
     *
     * @param isInDoubt whether a write in that slot may still be applied
     */
    void settled(Request request, boolean hasFailed, boolean isInDoubt) {
        if (request.isAdmitted) {
            capacity.release(request.length);
        }
        if (!hasFailed && !request.hasPriority) {
            backlog.onProgress();
        }
        if (request.dedupSession == null) {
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
    void failWaiting() {
        List<Request> requests = new ArrayList<>(waiting);
        requests.sort(Comparator.comparingLong(request -> request.startNs));
        for (Request request : requests) {
            if (waiting.remove(request)) {
                request.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, SteleClient.CLOSED);
            }
        }
        onCapacity();
    }

    /** Closes the deduplication sessions, as a best effort: the cluster evicts unused ones anyway. */
    void closeSessions() {
        MemberConnection connection = connectionSlots[0].connection();
        if (connection == null || isClosed) {
            return;
        }
        for (long id : dedupSessions.ids()) {
            HeapBuffer request = new HeapBuffer(client.writer().closeSession(id));
            connection.send(request, 0, request.capacity(), true, SteleClient.IGNORE_REPLY, 0);
        }
    }
}
