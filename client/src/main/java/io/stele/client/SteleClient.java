package io.stele.client;

import io.stele.client.internal.Background;
import io.stele.transport.ApiError;
import io.stele.transport.HeapBuffer;
import io.stele.transport.SendResult;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;

/**
 * A thread-safe client of a Stele cluster. One instance per process is enough.
 *
 * <p>With several endpoints, it discovers the members, follows the leader and fails over.
 *
 * <p>Requests are asynchronous; see {@link #blocking} for the alternative. They are retried until their timeout when
 * that is safe: reads always, and writes if they had no effect or {@link ClientContext#exactlyOnce} is on. A write that
 * may or may not have been applied fails with {@link UnknownOutcomeException}.
 *
 * <p>Stages attached to a future run on a callback thread, one at a time and in the order of the replies. A stage may
 * wait for another request. One that blocks delays later stages, but not beyond their request timeout: they then run
 * beside it. See {@link ClientContext#callbackExecutor}.
 */
public final class SteleClient implements ClientView, AutoCloseable {

    static final String CLOSED = "the client was closed";

    private static final long RETRY_MIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long RETRY_MAX_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(30);

    /** For requests whose replies are not needed. */
    static final ReplyHandler IGNORE_REPLY = new ReplyHandler() {
        @Override
        public void onReply(long token, DirectBuffer buffer, int offset, int length) {}

        @Override
        public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {}
    };

    static {
        // Without an ID, Netty warns on hosts that have only a loopback interface. Shading renames this property,
        // so the application's own Netty is not affected.
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:01");
    }

    private final ClientContext context;
    private final Dialer dialer;
    private final ConnectionSlot[] connectionSlots;
    private final CompletableFuture<Void> firstOpen = new CompletableFuture<>();
    private final Endpoints endpoints;
    private final DedupSessions dedupSessions;
    private final Backlog backlog;
    private final History history;
    private final LeaderMonitor leaderMonitor;
    private final ThreadLocal<RequestWriter> writers = ThreadLocal.withInitial(RequestWriter::new);

    /** Requests that are on no connection at the moment: they wait for one, for a session slot or for a retry. */
    private final Set<Call<?>> waiting = ConcurrentHashMap.newKeySet();

    /** The waiting requests that need a connection. */
    private final ConcurrentLinkedQueue<Call<?>> parked = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final KvClient kv = new KvClient(this);
    private final LeaseClient lease = new LeaseClient(this);
    private final MaintenanceClient maintenance = new MaintenanceClient(this);
    private final ClusterClient cluster = new ClusterClient(this);
    private final AuthClient auth = new AuthClient(this);
    private final WatchClient watch;
    private final RawClient raw;
    private final Callbacks callbacks;
    private final Authenticator authenticator;
    private final BooleanSupplier networkThreadTest;
    private final boolean isForStreams;
    private final Shutdown shutdown = new Shutdown("stele-client-close", this::end);
    private final Object streamsLock = new Object();

    /** Carries streamed ranges and snapshots, whose handlers may block its network thread. Created on first use. */
    private volatile SteleClient streams;

    private volatile String lastFailure;
    private volatile boolean hasTlsFailed;
    private volatile boolean isClosed;

    /** Connects to {@code host:port}, or to several, separated by commas. */
    public static SteleClient connect(String endpoints) {
        return connect(new ClientContext().endpoints(endpoints));
    }

    /**
     * Returns once a member is connected and the login, if any, has succeeded, or at once with {@link
     * ClientContext#connectLazily}.
     *
     * @throws SteleException if no endpoint is reachable, the TLS handshake fails or the password is rejected
     * @throws IllegalArgumentException if a setting is invalid or a TLS file cannot be used
     */
    public static SteleClient connect(ClientContext context) {
        context.conclude();
        SteleClient client = new SteleClient(context, null);
        if (context.connectLazily) {
            return client;
        }
        try {
            client.awaitFirst();
            if (client.authenticator.hasCredentials()) {
                BlockingClient.await(client.authenticator.refresh(Authenticator.Token.NONE));
            }
            return client;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /** With a parent, creates the parent's client for streams. */
    private SteleClient(ClientContext context, SteleClient parent) {
        this.context = context;
        lastFailure = context.endpoints.get(0) + ": no answer in time";
        isForStreams = parent != null;
        endpoints = isForStreams ? parent.endpoints : new Endpoints(context.endpoints, context.loadTls());
        callbacks = isForStreams ? parent.callbacks : new Callbacks(context);
        authenticator =
                isForStreams ? parent.authenticator : new Authenticator(Logins.source(this, context), this::findLeader);
        history = isForStreams ? parent.history : new History(this, this::onRestore);
        backlog = new Backlog(new BacklogSender(), context.requestTimeoutNs);
        leaderMonitor = new LeaderMonitor(this, context);
        dialer = new Dialer(new DialerContext()
                .loopCount(context.threadCount)
                .useEpoll(context.useEpoll)
                .connectTimeoutNs(context.connectTimeoutNs));
        networkThreadTest = dialer::inNetworkThread;
        dedupSessions = context.isExactlyOnce() ? new DedupSessions(this, context) : null;
        connectionSlots = new ConnectionSlot[context.connectionCount];
        for (int i = 0; i < connectionSlots.length; i++) {
            connectionSlots[i] = new ConnectionSlot(this, context, dialer, endpoints, i);
        }
        raw = new RawClient(connectionSlots);
        watch = new WatchClient(context, endpoints, authenticator, history);
        for (ConnectionSlot connectionSlot : connectionSlots) {
            connectionSlot.dial();
        }
        if (context.isCluster()) {
            dialer.schedule(this::refresh, REFRESH_NS);
        }
        if (!isForStreams && !context.clusterListeners.isEmpty()) {
            leaderMonitor.start();
        }
    }

    private void onRestore() {
        watch.onRestore();
        lease.onRestore();
    }

    /** Refreshes the member list periodically, because members and addresses change. */
    private void refresh() {
        if (!isClosed) {
            findLeader();
            dialer.schedule(this::refresh, REFRESH_NS);
        }
    }

    private void findLeader() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            connectionSlot.refresh();
        }
    }

    private void awaitFirst() {
        try {
            int waitCount = 0;
            while (!isFirstOpen(context.connectTimeoutNs)) {
                if (++waitCount >= endpoints.count()) { // the count grows as names are resolved
                    throw new SteleException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, cannotConnect());
                }
            }
        } catch (ExecutionException e) {
            throw new SteleException(
                    hasTlsFailed ? ErrorCode.UNAUTHENTICATED : ErrorCode.UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    e.getCause().getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SteleException(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, "interrupted while connecting");
        }
    }

    private boolean isFirstOpen(long timeoutNs) throws ExecutionException, InterruptedException {
        try {
            firstOpen.get(timeoutNs, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private String cannotConnect() {
        return context.endpoints.size() == 1
                ? "cannot connect to " + lastFailure
                : "cannot connect to any of " + context.endpoints + ", last " + lastFailure;
    }

    @Override
    public KvClient kv() {
        return kv;
    }

    @Override
    public LeaseClient lease() {
        return lease;
    }

    public MaintenanceClient maintenance() {
        return maintenance;
    }

    public ClusterClient cluster() {
        return cluster;
    }

    /** Users and roles. */
    public AuthClient auth() {
        return auth;
    }

    public WatchClient watch() {
        return watch;
    }

    @Override
    public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
        return watch.watch(key, options, listener);
    }

    /** Returns the allocation-free, low-level interface. */
    public RawClient raw() {
        return raw;
    }

    /** Returns the low-level interface of one connection, numbered from 0. */
    public RawClient raw(int connection) {
        return new RawClient(new ConnectionSlot[] {connectionSlots[connection]});
    }

    /**
     * Fails pending requests, ends watches and keep-alives, and closes the connections. Waits up to three seconds for
     * running callbacks and listeners, or not at all on one of the client's own threads.
     */
    @Override
    public void close() {
        closeSessions();
        synchronized (streamsLock) {
            isClosed = true;
        }
        onConnectionChange();
        lease.close();
        callbacks.queue().openBacklogGate();
        long deadlineNs = System.nanoTime() + Shutdown.WAIT_NS;
        shutdown.start();
        watch.beginClose();
        if (streams != null) {
            streams.isClosed = true;
            streams.shutdown.start();
        }
        if (mayBlock() && !watch.inWatchThread() && (streams == null || streams.mayBlock())) {
            shutdown.await(deadlineNs);
            watch.awaitClosed(deadlineNs);
            if (streams != null) {
                streams.shutdown.await(deadlineNs);
            }
            callbacks.awaitIdle(deadlineNs);
        }
    }

    /** Returns whether a member is connected at the moment. */
    public ConnectionState connectionState() {
        if (isClosed) {
            return ConnectionState.CLOSED;
        }
        return isConnected() ? ConnectionState.CONNECTED : ConnectionState.DISCONNECTED;
    }

    /**
     * Like {@link #connectionState}, but also tells whether the connected member knows a leader. From the first call
     * on, which waits for the member's answer, the client asks once a second.
     */
    public ClusterState clusterState() {
        leaderMonitor.start();
        if (!leaderMonitor.hasResult() && isConnected() && !dialer.inNetworkThread()) {
            leaderMonitor.awaitFirstResult();
        }
        return switch (connectionState()) {
            case CONNECTED -> leaderMonitor.hasLeader() ? ClusterState.CONNECTED : ClusterState.NO_LEADER;
            case DISCONNECTED -> ClusterState.DISCONNECTED;
            case CLOSED -> ClusterState.CLOSED;
        };
    }

    @Override
    public long restoreCount() {
        return history.restoreCount();
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    private void end() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            connectionSlot.close();
        }
        dialer.close();
        failWaiting();
        callbacks.hurry();
    }

    void failWaiting(Call<?> call, SteleException cause) {
        if (waiting.remove(call)) {
            call.fail(cause.code(), Outcome.NOT_APPLIED, cause.getMessage());
        }
    }

    /** Fails the requests that are on no connection. {@link Call#fail} accounts for their earlier attempts. */
    private void failWaiting() {
        for (Call<?> call : new ArrayList<>(waiting)) {
            if (waiting.remove(call)) {
                call.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, CLOSED);
            }
        }
        backlog.drain();
    }

    /** Closes the deduplication sessions, as a best effort: the cluster evicts unused ones anyway. */
    private void closeSessions() {
        Session session = connectionSlots[0] == null ? null : connectionSlots[0].session();
        if (dedupSessions == null || session == null || isClosed) {
            return;
        }
        for (long id : dedupSessions.ids()) {
            HeapBuffer request = new HeapBuffer(writer().closeSession(id));
            session.send(request, 0, request.capacity(), true, IGNORE_REPLY, 0);
        }
    }

    // ---- for connection slots

    void onConnectionChange() {
        if (!isForStreams) {
            callbacks.onConnectionChange(this::connectionState);
            if (leaderMonitor.hasResult()) {
                callbacks.onClusterChange(this::clusterState);
            }
        }
    }

    History history() {
        return history;
    }

    /** Replies have freed capacity. */
    void onCapacity() {
        backlog.drain();
    }

    Authenticator authenticator() {
        return authenticator;
    }

    void slotOpened() {
        hasTlsFailed = false;
        onConnectionChange();
        firstOpen.complete(null);
        if (context.connectLazily && authenticator.hasCredentials()) {
            var unused = authenticator.refresh(Authenticator.Token.NONE); // requests report a failed login
        }
        if (!isForStreams) {
            history.verify();
        }
        sendParked();
    }

    void slotFailed(String text, int failureCount, boolean isTlsFailure) {
        if (isTlsFailure || !hasTlsFailed) { // a member that is down must not hide a certificate problem
            lastFailure = text;
            hasTlsFailed = isTlsFailure;
        }
        if (failureCount >= context.endpoints.size() && !endpoints.hasUntriedAddress()) {
            firstOpen.completeExceptionally(new IllegalStateException(cannotConnect()));
        }
    }

    // ---- for calls

    RequestWriter writer() {
        return writers.get();
    }

    Callbacks callbacks() {
        return callbacks;
    }

    <T> ReplyFuture<T> newFuture() {
        return new ReplyFuture<>(networkThreadTest, callbacks, isForStreams);
    }

    boolean isForStreams() {
        return isForStreams;
    }

    SteleClient streams() {
        synchronized (streamsLock) {
            if (context.directCallbacks || isClosed) {
                return this;
            }
            if (streams == null) {
                streams = new SteleClient(context, this);
            }
            return streams;
        }
    }

    /** Back pressure blocks application threads only. */
    private boolean mayBlock() {
        return !callbacks.inCallback() && !dialer.inNetworkThread();
    }

    <T> CompletableFuture<T> start(Call<T> call) {
        call.begin(context.requestTimeoutNs);
        callbacks.queue().mayAwaitQueue(true);
        call.starter = Thread.currentThread(); // a request that is rejected at once is returned as failed
        admit(call);
        call.starter = null;
        return call.future;
    }

    /** Starts one of the client's own requests without ever blocking. */
    <T> CompletableFuture<T> startInternal(Call<T> call) {
        return startInternal(call, context.requestTimeoutNs);
    }

    <T> CompletableFuture<T> startInternal(Call<T> call, long timeoutNs) {
        call.isInternal = true;
        call.hasPriority = true;
        call.begin(timeoutNs);
        submit(call);
        return call.future;
    }

    private void admit(Call<?> call) {
        CallbackQueue queue = callbacks.queue();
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

    /** Numbers a write if necessary and sends the request. Returns false if there is no capacity. */
    private boolean dispatch(Call<?> call) {
        if (dedupSessions == null || isClosed || call.dedupSession != null || !DedupSessions.appliesTo(call)) {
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
            settled(call, true);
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
            dialer.execute(backlog::drain);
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
                call.fail(ErrorCode.CANCELLED, Outcome.UNKNOWN, CLOSED);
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

    private static void refuse(Call<?> call) {
        call.fail(ErrorCode.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, "too many requests in flight");
    }

    /** Fails a request that is on no connection. */
    private void giveUp(Call<?> call) {
        if (isClosed) {
            call.fail(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, CLOSED);
        } else if (isConnected()) {
            call.fail(
                    ErrorCode.UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    "the cluster did not become available in time; it may have no leader");
        } else {
            call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, cannotConnect());
        }
    }

    private final class BacklogSender implements Backlog.Sender {
        @Override
        public boolean dispatch(Call<?> call) {
            return SteleClient.this.dispatch(call);
        }

        @Override
        public void giveUp(Call<?> call) {
            if (!isClosed && isConnected()) {
                refuse(call);
            } else {
                SteleClient.this.giveUp(call);
            }
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }
    }

    private int trySend(Call<?> call) {
        int result = SendResult.NOT_CONNECTED;
        int first = connectionSlots.length == 1 ? 0 : Math.floorMod(call.threadId, connectionSlots.length);
        for (int i = 0; i < connectionSlots.length; i++) {
            Session session = connectionSlots[(first + i) % connectionSlots.length].session();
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
            call.authToken = authenticator.token();
            call.isLost = false;
            result = session.send(call.request, 0, call.request.capacity(), call.isWrite, call, 0);
            if (result == SendResult.QUEUED) {
                return result;
            }
        }
        return result == SendResult.CLOSED ? SendResult.NOT_CONNECTED : result;
    }

    // ---- waiting

    /** Holds a request until a connection opens. */
    private void park(Call<?> call) {
        waiting.add(call);
        parked.add(call);
        if (isConnected()) { // a connection opened after the failed attempt
            sendParked();
        }
        watchDeadlines();
    }

    private boolean isConnected() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            if (connectionSlot.session() != null) {
                return true;
            }
        }
        return false;
    }

    /** Tries each currently parked request once. It may be parked again. */
    private void sendParked() {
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
        dialer.schedule(() -> submit(call), 0);
    }

    /** Retries a refused request with exponential backoff and jitter. */
    private void retryLater(Call<?> call) {
        long ceilingNs = Math.min(RETRY_MAX_NS, RETRY_MIN_NS << Math.min(call.attemptCount, 10));
        call.attemptCount++;
        waiting.add(call);
        dialer.schedule(() -> submit(call), ThreadLocalRandom.current().nextLong(ceilingNs / 2, ceilingNs + 1));
        if (isClosed) { // the network thread may have ended
            failWaiting();
        }
    }

    private void watchDeadlines() {
        if (isWatching.compareAndSet(false, true)) {
            dialer.schedule(this::expire, EXPIRY_INTERVAL_NS);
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
        long nowNs = System.nanoTime();
        List<Call<?>> late = new ArrayList<>();
        boolean mustWatch = dedupSessions != null && dedupSessions.expire(nowNs, late);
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
        if (mustWatch || !backlog.isEmpty()) {
            watchDeadlines();
        }
    }

    // ---- the end of an attempt

    /** Retries a failed attempt if that is safe and the deadline allows it. Returns false otherwise. */
    boolean retry(Call<?> call, ErrorCode code, Outcome outcome, String text) {
        boolean isNew = !call.isUncertain();
        if (outcome == Outcome.UNKNOWN) {
            call.onUncertain();
        }
        if (isClosed || outcome == Outcome.APPLIED || call.deadlineNs - System.nanoTime() <= 0) {
            return false;
        }
        if (!call.isLogin
                && authenticator.canRecover(call.authToken, text)
                && call.tokenRefreshCount++ < Authenticator.REFRESHES_MAX) {
            retryWithNewToken(call);
            return true;
        }
        if (code == ErrorCode.ABORTED && call.dedupSession != null) {
            dedupSessions.lost(call);
            boolean again = isNew && outcome == Outcome.NOT_APPLIED;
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
        var unusedLogin = authenticator
                .refresh(call.authToken)
                .handle((done, failure) ->
                        failure == null ? refreshed.complete(null) : refreshed.completeExceptionally(failure));
        Background.unlessDone(
                refreshed,
                call.deadlineNs - System.nanoTime(),
                () -> refreshed.completeExceptionally(Logins.timedOut()));
        var unused = refreshed.whenComplete((done, failure) -> {
            if (failure == null) {
                retryLater(call);
            } else {
                failWaiting(call, failure instanceof SteleException e ? e : Logins.timedOut());
            }
        });
    }

    /** The request will not be sent again, so a waiting write can take its session slot. */
    void settled(Call<?> call, boolean hasFailed) {
        if (!hasFailed && !call.hasPriority) {
            backlog.onProgress();
        }
        Call<?> next = call.dedupSession == null ? null : dedupSessions.release(call);
        if (next != null && hasFailed) {
            submitSoon(next); // thousands may fail in a chain, which must not recurse
        } else if (next != null) {
            submit(next);
        }
    }

    /** Runs the task on a network thread. */
    void schedule(Runnable task, long delayNs) {
        dialer.schedule(task, delayNs);
    }
}
