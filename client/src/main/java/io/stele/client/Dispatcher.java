package io.stele.client;

import io.stele.client.internal.Unblocked;
import io.stele.transport.ApiError;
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

    /** Requests that are on no connection at the moment: they wait for one, for a session slot or for a retry. */
    private final Set<Call<?>> waiting = ConcurrentHashMap.newKeySet();

    /** The waiting requests that need a connection. */
    private final ConcurrentLinkedQueue<Call<?>> parked = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isWatching = new AtomicBoolean();
    volatile boolean isClosed;

    Dispatcher(SteleClient client, ClientContext context, Connector connector, ConnectionSlot[] connectionSlots) {
        this.client = client;
        this.context = context;
        this.connector = connector;
        this.connectionSlots = connectionSlots;
        backlog = new Backlog(this, context.scheduler, context.requestTimeoutNs);
        dedupSessions = new DedupSessions(client, context);
    }

    void admit(Call<?> call) {
        CallbackQueue queue = client.callbacks().queue();
        if (queue.isBacklogged()
                && !isClosed
                && !call.hasPriority
                && (context.failFast || (mayBlock() && !queue.awaitBacklog(call.deadlineNs)))) {
            call.fail(ErrorCode.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, "too many requests wait for their callbacks");
            return;
        }
        if ((backlog.isEmpty() || call.hasPriority) && dispatch(call)) {
            return;
        }
        if (context.failFast && !isClosed) {
            refuse(call);
            return;
        }
        CountDownLatch left = enqueue(call, true);
        if (mayBlock()) {
            Backlog.await(left);
        }
    }

    /** Back pressure blocks application threads only. */
    private boolean mayBlock() {
        return client.mayBlock() && !Unblocked.isInside();
    }

    /** Numbers a write if necessary and sends the request. Returns false if there is no capacity. */
    boolean dispatch(Call<?> call) {
        if (!dedupSessions.appliesTo(call) || isClosed || call.dedupSession != null) {
            return send(call, false);
        }
        if (!dedupSessions.hasRoom()) {
            return false;
        }
        waiting.add(call); // before numbering it, since another thread may then send it
        if (dedupSessions.assign(call)) {
            return !waiting.remove(call) || send(call, true);
        }
        watchDeadlines();
        return true;
    }

    /** Sends a request that was admitted earlier, or queues it ahead of new ones. Never blocks. */
    void submit(Call<?> call) {
        boolean wasAdmitted = waiting.remove(call); // before sending it, since a failure may add it again
        if (call.future.isSettled()) { // cancelled: it must not overwrite the caller's later writes
            settled(call, true, call.isUncertain());
            call.onDropped();
        } else if (send(call, wasAdmitted || call.isInternal)) {
            return;
        } else if (context.failFast && !call.isUncertain() && !call.isInternal) {
            refuse(call);
        } else {
            enqueue(call, false);
        }
    }

    private CountDownLatch enqueue(Call<?> call, boolean isNew) {
        boolean isFirst = backlog.isEmpty();
        CountDownLatch left = backlog.add(call, isNew);
        if (isFirst) { // the last reply may have arrived since the failed dispatch
            connector.execute(backlog::drain);
        }
        watchDeadlines();
        return left;
    }

    /** Returns false if there is no capacity. Otherwise the request is sent, waits for a connection or has failed. */
    private boolean send(Call<?> call, boolean wasAdmitted) {
        if (isClosed) {
            giveUp(call);
            return true;
        }
        int result = trySend(call);
        if (result == SendResult.QUEUED) {
            if (isClosed) { // the network thread may have ended
                call.fail(ErrorCode.CANCELLED, Outcome.UNKNOWN, SteleClient.CLOSED);
            }
            return true;
        }
        if (result == SendResult.BACK_PRESSURED || !(wasAdmitted || mayWait())) {
            return false;
        }
        park(call);
        return true;
    }

    /** While disconnected, as many requests may wait as the connections would carry. */
    private boolean mayWait() {
        return waiting.size() < context.inFlightMax * context.connectionCount;
    }

    static void refuse(Call<?> call) {
        call.fail(ErrorCode.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, "too many requests in flight");
    }

    /** Fails a request that is on no connection. */
    void giveUp(Call<?> call) {
        if (isClosed) {
            call.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, SteleClient.CLOSED);
        } else {
            call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, isConnected() ? NO_LEADER : client.cannotConnect());
        }
    }

    private int trySend(Call<?> call) {
        int result = SendResult.NOT_CONNECTED;
        int first = connectionSlots.length == 1 ? 0 : Math.floorMod(call.threadId, connectionSlots.length);
        for (int i = 0; i < connectionSlots.length; i++) {
            ConnectionSlot slot = connectionSlots[(first + i) % connectionSlots.length];
            Session session = slot.session();
            if (session == null) {
                continue;
            }
            ServerIdentity identity = session.identity();
            if (call.request.capacity() > identity.frameLengthMax()) {
                ApiError error = ApiError.REQUEST_TOO_LARGE;
                call.fail(error.code(), Outcome.NOT_APPLIED, error.text());
                return SendResult.QUEUED;
            }
            if (call.isLogin && !session.supportsAuth()) {
                ApiError error = ApiError.AUTH_NOT_ENABLED;
                call.fail(error.code(), Outcome.NOT_APPLIED, error.text());
                return SendResult.QUEUED;
            }
            if (call.needsIndexes && !session.supportsIndexes()) {
                call.fail(ErrorCode.UNIMPLEMENTED, Outcome.NOT_APPLIED, IndexFrames.unsupported(identity));
                return SendResult.QUEUED;
            }
            call.identity = identity;
            call.authToken = client.authenticator().token();
            call.isLost = false;
            result = slot.send(call, session);
            if (result == SendResult.QUEUED) {
                return result;
            }
        }
        return result == SendResult.CLOSED ? SendResult.NOT_CONNECTED : result;
    }

    /** Holds a request until a connection opens. */
    private void park(Call<?> call) {
        waiting.add(call);
        parked.add(call);
        if (isConnected()) { // a connection opened after the failed attempt
            sendParked();
        }
        watchDeadlines();
    }

    boolean isConnected() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            if (connectionSlot.session() != null) {
                return true;
            }
        }
        return false;
    }

    /** Tries each currently parked request once. It may be parked again. */
    void sendParked() {
        for (int i = parked.size(); i > 0; i--) {
            Call<?> call = parked.poll();
            if (call == null) {
                return;
            }
            submitSoon(call);
        }
    }

    /** Submits from a later task on a network thread, because the current connection may be closing. */
    private void submitSoon(Call<?> call) {
        connector.schedule(() -> submit(call), 0);
    }

    /** Sends a read again as an ordinary request. Runs no application code. */
    void repeatOnLeader(Call<?> call) {
        call.isPointRead = false;
        call.restart();
        waiting.add(call);
        submitSoon(call);
    }

    /** Retries a refused request with exponential backoff and jitter. */
    private void retryLater(Call<?> call) {
        long ceilingNs = Math.min(RETRY_MAX_NS, RETRY_MIN_NS << Math.min(call.attemptCount, 10));
        call.attemptCount++;
        waiting.add(call);
        long delayNs = context.scheduler.random(ceilingNs / 2, ceilingNs + 1);
        if (call.hasOwnTimeout()) {
            delayNs = Math.max(0, Math.min(delayNs, call.deadlineNs - context.scheduler.nanoTime()));
        }
        connector.schedule(() -> submit(call), delayNs);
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
        List<Call<?>> late = new ArrayList<>();
        boolean mustWatch = dedupSessions.expire(nowNs, late);
        for (int i = parked.size(); i > 0; i--) {
            Call<?> call = parked.poll();
            if (call != null && call.isOver(nowNs)) {
                late.add(call);
            } else if (call != null) {
                parked.add(call);
                mustWatch = true;
            }
        }
        for (Call<?> call : late) {
            waiting.remove(call);
            giveUp(call);
        }
        if (!parked.isEmpty() && isConnected()) { // a connection opened during the loop above
            sendParked();
        }
        backlog.drain();
        backlog.expire(nowNs);
        if (mustWatch || !backlog.isEmpty()) {
            watchDeadlines();
        }
    }

    /** Retries a failed attempt if that is safe and the deadline allows it. Returns false otherwise. */
    boolean retry(Call<?> call, ErrorCode code, Outcome outcome, String text) {
        boolean isNew = !call.isUncertain();
        if (outcome == Outcome.UNKNOWN) {
            call.onUncertain();
        }
        if (isClosed || outcome == Outcome.APPLIED || call.deadlineNs - context.scheduler.nanoTime() <= 0) {
            return false;
        }
        if (!call.isLogin
                && client.authenticator().canRecover(call.authToken, text)
                && call.tokenRefreshCount++ < Authenticator.REFRESHES_MAX) {
            retryWithNewToken(call);
            return true;
        }
        if (code == ErrorCode.ABORTED && call.dedupSession != null) {
            dedupSessions.lost(call);
            boolean again = isNew && outcome == Outcome.NOT_APPLIED && !call.isFence;
            if (again) {
                waiting.add(call);
                if (dedupSessions.assign(call)) {
                    submitSoon(call);
                } else {
                    watchDeadlines();
                }
            }
            return again;
        }
        boolean needsOtherMember = context.isCluster() && text.equals(ApiError.NOT_FOR_LEARNER.text());
        boolean isTransient =
                code == ErrorCode.UNAVAILABLE || needsOtherMember || text.equals(ApiError.TOO_MANY_REQUESTS.text());
        if (!isTransient || !(outcome == Outcome.NOT_APPLIED || call.isRepeatable())) {
            return false;
        }
        if (call.isLost) {
            waiting.add(call);
            submitSoon(call);
        } else {
            retryLater(call);
        }
        return true;
    }

    /** The write keeps its session and sequence, so an earlier attempt that did succeed is not applied twice. */
    private void retryWithNewToken(Call<?> call) {
        waiting.add(call);
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        var unusedLogin = client.authenticator()
                .refresh(call.authToken)
                .handle((done, failure) ->
                        failure == null ? refreshed.complete(null) : refreshed.completeExceptionally(failure));
        context.scheduler.unlessDone(
                refreshed,
                call.deadlineNs - context.scheduler.nanoTime(),
                () -> refreshed.completeExceptionally(Logins.timedOut()));
        var unused = refreshed.whenComplete((done, failure) -> {
            if (failure == null) {
                retryLater(call);
            } else {
                failWaiting(call, failure instanceof SteleException e ? e : Logins.timedOut());
            }
        });
    }

    /**
     * The request will not be sent again, so a waiting write can take its session slot.
     *
     * @param isInDoubt whether a write in that slot may still be applied
     */
    void settled(Call<?> call, boolean hasFailed, boolean isInDoubt) {
        if (!hasFailed && !call.hasPriority) {
            backlog.onProgress();
        }
        if (call.dedupSession == null) {
            return;
        }
        if (isInDoubt) {
            dedupSessions.doubt(call);
            return;
        }
        boolean mustResume = dedupSessions.release(call);
        if (mustResume && hasFailed) {
            connector.schedule(() -> dedupSessions.resume(false), 0); // the current connection may be closing
        } else if (mustResume) {
            dedupSessions.resume(false);
        }
    }

    void failWaiting(Call<?> call, SteleException cause) {
        if (waiting.remove(call)) {
            call.fail(cause.code(), Outcome.NOT_APPLIED, cause.getMessage());
        }
    }

    /** Fails the requests that are on no connection. {@link Call#fail} accounts for their earlier attempts. */
    void failWaiting() {
        List<Call<?>> calls = new ArrayList<>(waiting);
        calls.sort(Comparator.comparingLong(call -> call.startNs));
        for (Call<?> call : calls) {
            if (waiting.remove(call)) {
                call.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, SteleClient.CLOSED);
            }
        }
        backlog.drain();
    }

    /** Closes the deduplication sessions, as a best effort: the cluster evicts unused ones anyway. */
    void closeSessions() {
        Session session = connectionSlots[0].session();
        if (session == null || isClosed) {
            return;
        }
        for (long id : dedupSessions.ids()) {
            HeapBuffer request = new HeapBuffer(client.writer().closeSession(id));
            session.send(request, 0, request.capacity(), true, SteleClient.IGNORE_REPLY, 0);
        }
    }
}
