package io.stele.client;

import io.stele.client.Request.Trait;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.dial.DialerContext;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe client of a Stele cluster. One instance per process is enough.
 *
 * <p>With several endpoints, it discovers the members and fails over. See {@link ClientContext#followLeader}.
 *
 * <p>Requests are asynchronous; see {@link #blocking} for the alternative. They are retried until their timeout when
 * that is safe: reads always, and writes if they had no effect or {@link ClientContext#exactlyOnce} is on. A write that
 * may or may not have been applied fails with {@link UnknownOutcomeException}.
 *
 * <p>Stages attached to a future run on a callback thread, one at a time and in the order of the replies. A stage may
 * wait for another request. One that blocks delays later stages, but not beyond their request timeout: they then run
 * beside it. See {@link ClientContext#callbackExecutor}.
 *
 * <p>{@code join} and {@code get} return after the callbacks of the same thread's earlier replies. The client never
 * uses the common {@code ForkJoinPool}. A connection, latch, discovery or staleness listener that blocks delays only
 * its own later calls.
 */
public final class SteleClient implements ClientView, AutoCloseable {
    static final String CLOSED = "the client was closed";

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
        // The JDK's flight recorder would keep Netty's listener, and with it the application's class loader.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        RecipeAccess.INSTANCE.set(new ClientAccess());
    }

    final ClientContext context;
    private final Connector connector;
    private final ConnectionSlot[] connectionSlots;
    private final CompletableFuture<Void> firstOpen = new CompletableFuture<>();
    final Endpoints endpoints;
    final Dispatcher dispatcher;
    final Releases releases;
    final UpdateQueues updates = new UpdateQueues();
    final WriteTrackers writeTrackers;

    /** The keys in one transaction of a {@link GetAll}. It falls when a server refuses that many. */
    final AtomicInteger txnOpsMax = new AtomicInteger(GetAll.KEYS_MAX);

    private final Timeline timeline;
    private final LeaderMonitor leaderMonitor;
    final RequestPool requests;
    final Headers headers = new Headers();
    final Traffic traffic;

    private final KvClient kv = new KvClient(this);
    private final LeaseClient lease = new LeaseClient(this);
    private final MaintenanceClient maintenance = new MaintenanceClient(this);
    private final ClusterClient cluster = new ClusterClient(this);
    private final AuthClient auth = new AuthClient(this);
    private final WatchClient watch;
    private final RawClient raw;
    private final Callbacks callbacks;
    private final Authenticator authenticator;
    final BooleanSupplier networkThreadTest;
    private final boolean isForStreams;
    final Homing homing;
    final Breakdown breakdown;
    private final Shutdown shutdown;
    private final Object streamsLock = new Object();

    /** Carries streamed ranges and snapshots, whose handlers may block its network thread. Created on first use. */
    private volatile @Nullable SteleClient streams;

    private volatile String lastFailure;
    private volatile boolean hasTlsFailed;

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
        context.statisticsReaders.forEach(reader -> reader.accept(client::statistics));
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
    private SteleClient(ClientContext context, @Nullable SteleClient parent) {
        this.context = context;
        requests = new RequestPool(this, context);
        traffic = new Traffic(context.scheduler.nanoTime());
        releases = new Releases(context.scheduler);
        shutdown = new Shutdown("stele-client-close", this::end, context.threads);
        lastFailure = context.endpoints.get(0) + ": no answer in time";
        isForStreams = parent != null;
        breakdown = parent != null ? parent.breakdown : new Breakdown(this);
        endpoints = parent != null ? parent.endpoints : new Endpoints(context, context.loadTls());
        callbacks = parent != null ? parent.callbacks : new Callbacks(context);
        authenticator = parent != null
                ? parent.authenticator
                : new Authenticator(Logins.source(this, context), this::findLeader);
        timeline = parent != null ? parent.timeline : new Timeline(this, this::onRestore);
        leaderMonitor = new LeaderMonitor(this, context);
        connector = context.newConnector(
                new DialerContext().loopCount(context.threadCount), isForStreams ? null : "requests", breakdown);

        networkThreadTest = connector::inNetworkThread;
        writeTrackers = new WriteTrackers(networkThreadTest);
        connectionSlots = new ConnectionSlot[context.connectionCount];
        dispatcher = new Dispatcher(this, context, connector, connectionSlots);
        if (!isForStreams) {
            callbacks.attach(connector, dispatcher);
        }
        for (int i = 0; i < connectionSlots.length; i++) {
            connectionSlots[i] = new ConnectionSlot(this, connector, i);
        }
        homing = new Homing(this, connectionSlots);
        raw = new RawClient(connectionSlots);
        watch = new WatchClient(this);
        for (ConnectionSlot connectionSlot : connectionSlots) {
            connectionSlot.start();
        }

        if (!isForStreams && !context.clusterListeners.isEmpty()) {
            leaderMonitor.start();
        }
    }

    private void onRestore() {
        endpoints.onRestore();
        watch.onRestore();
        lease.onRestore();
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
                    throw new SteleException(
                            ErrorCode.UNAVAILABLE,
                            SteleException.Reason.CANNOT_CONNECT,
                            Outcome.NOT_APPLIED,
                            cannotConnect());
                }
            }
        } catch (ExecutionException e) {
            throw new SteleException(
                    hasTlsFailed ? ErrorCode.UNAUTHENTICATED : ErrorCode.UNAVAILABLE,
                    SteleException.Reason.CANNOT_CONNECT,
                    Outcome.NOT_APPLIED,
                    String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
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

    String cannotConnect() {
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

    /** Returns the calls for operators, such as status, alarms and snapshots. */
    public MaintenanceClient maintenance() {
        return maintenance;
    }

    /** Returns the calls that list, add, promote and remove members. */
    public ClusterClient cluster() {
        return cluster;
    }

    /** Users and roles. */
    public AuthClient auth() {
        return auth;
    }

    /** Returns the calls that start watches and ask for their progress. */
    public WatchClient watch() {
        return watch;
    }

    @Override
    public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
        return watch.watch(key, options, listener);
    }

    /** Returns a new client for requests and watches without garbage, for one thread. It needs no closing. */
    @Override
    public BufferClient newBufferClient() {
        return newBufferClient(new Namespace(Bytes.EMPTY));
    }

    BufferClient newBufferClient(Namespace namespace) {
        return new BufferClient(this, context, namespace);
    }

    /**
     * Waits in the queue for capacity without blocking. The future completes like a callback when it is this call's
     * turn, or when the client is closed. One request is then neither refused for the limits nor blocked: the first
     * that a stage of the future starts, or else the next one of the thread that has called this method. A turn that
     * stays unused lapses after one to two request timeouts.
     */
    public CompletableFuture<@Nullable Void> awaitCapacity() {
        return dispatcher.callers.current().awaitCapacity();
    }

    /** Returns the client's load at this moment, without a request to the cluster. */
    public ClientStatistics statistics() {
        ClientMemory budget = dispatcher.budget;
        return new ClientStatistics(
                budget.inFlightCount(),
                budget.inFlightBytes(),
                dispatcher.queue.requestCount(),
                dispatcher.retryCount.get(),
                watch.lag());
    }

    /** Returns the interface for frames of the native protocol, without retries. See {@link #newBufferClient}. */
    public RawClient raw() {
        return raw;
    }

    /** Returns the low-level interface of one connection, numbered from 0. */
    public RawClient raw(int connection) {
        return new RawClient(new ConnectionSlot[] {connectionSlots[connection]});
    }

    /**
     * Withdraws latches, registrations and pending waits, fails pending requests, ends watches and keep-alives, and
     * closes the connections. Sessions and held locks that were not closed first last until their TTL ends.
     *
     * <p>Waits up to three seconds for the cluster and for running callbacks and listeners, even if interrupted, or not
     * at all on one of the client's own threads.
     */
    @Override
    public void close() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            close(mayBlock() && !watch.inWatchThread() && (streams == null || streams.mayBlock()));
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void close(boolean mayWait) {
        long deadlineNs = System.nanoTime() + Shutdown.WAIT_NS;
        releases.close(() -> mayWait && !dispatcher.isClosed && dispatcher.isConnected());
        dispatcher.closeSessions();
        synchronized (streamsLock) {
            dispatcher.isClosed = true;
        }
        onConnectionChange();
        lease.close();

        shutdown.start();
        watch.beginClose();
        if (streams != null) {
            streams.dispatcher.isClosed = true;
            streams.shutdown.start();
        }
        if (mayWait) {
            shutdown.await(deadlineNs);
            watch.awaitClosed(deadlineNs);
            if (streams != null) {
                streams.shutdown.await(deadlineNs);
            }
            callbacks.awaitIdle(deadlineNs);
        }
    }

    /**
     * Returns whether a member is connected at the moment. A client also closes itself, after an error such as a full
     * heap has interrupted the work of its network threads.
     */
    public ConnectionState connectionState() {
        if (dispatcher.isClosed) {
            return ConnectionState.CLOSED;
        }
        return dispatcher.isConnected() ? ConnectionState.CONNECTED : ConnectionState.DISCONNECTED;
    }

    /**
     * Like {@link #connectionState}, but also tells whether the connected member knows a leader. From the first call
     * on, which waits for the member's answer, the client asks once a second.
     */
    public ClusterState clusterState() {
        leaderMonitor.start();
        if (!leaderMonitor.hasResult() && dispatcher.isConnected() && !connector.inNetworkThread()) {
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
        return timeline.restoreCount();
    }

    @Override
    public Duration requestTimeout() {
        return Duration.ofNanos(context.requestTimeoutNs);
    }

    Scheduler scheduler() {
        return context.scheduler;
    }

    @Override
    public boolean isClosed() {
        return releases.isClosing() || dispatcher.isClosed;
    }

    private void end() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            connectionSlot.close();
        }
        connector.close();
        dispatcher.failWaiting();
        callbacks.hurry();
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

    /** How long a server with pending requests may be silent. */
    long silenceLimitNs() {
        return endpoints.silenceLimitNs(context.answerTimeoutNs, context.scheduler.nanoTime());
    }

    void dial(MemberConnection connection) {
        endpoints.dial(connector, connection.endpoint(), connection);
    }

    /** The connection with which the watches belong; null if the requests have none. */
    @Nullable
    MemberConnection homeConnection() {
        for (ConnectionSlot connectionSlot : connectionSlots) {
            MemberConnection home = connectionSlot.homeConnection();
            if (home != null) {
                return home;
            }
        }
        return null;
    }

    void onRepliesRead() {
        callbacks.queue().flush();
        dispatcher.queue.drain();
    }

    Timeline timeline() {
        return timeline;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    void slotOpened(long handshakeNs) {
        hasTlsFailed = false;
        onConnectionChange();
        firstOpen.complete(null);
        if (context.connectLazily && authenticator.hasCredentials()) {
            var unused = authenticator.refresh(Authenticator.Token.NONE); // requests report a failed login
        }
        if (!isForStreams) {
            timeline.verify();
        }
        dispatcher.queue.wake();
        watch.onRequestsConnected(handshakeNs);
    }

    void slotFailed(String text, int failureCount, boolean isTlsFailure) {
        if (isTlsFailure || !hasTlsFailed) { // a member that is down must not hide a certificate problem
            lastFailure = text;
            hasTlsFailed = isTlsFailure;
        }
        if (failureCount >= context.endpoints.size() && !endpoints.hasUntriedAddress()) {
            firstOpen.completeExceptionally(new IllegalStateException(cannotConnect()));
        }
        watch.onRequestsFailed();
    }

    // ---- for calls

    RequestWriter writer() {
        return new RequestWriter();
    }

    Callbacks callbacks() {
        return callbacks;
    }

    boolean isForStreams() {
        return isForStreams;
    }

    SteleClient streams() {
        synchronized (streamsLock) {
            if (context.directCallbacks || dispatcher.isClosed) {
                return this;
            }
            if (streams == null) {
                streams = new SteleClient(context, this);
            }
            return streams;
        }
    }

    /** Whether the caller is an application thread. */
    boolean mayBlock() {
        return !callbacks.inCallback() && !connector.inNetworkThread();
    }

    <T> CompletableFuture<T> start(Call<T> call, CallOptions options) {
        RequestTracer tracer = options.tracer() == null ? context.tracer : options.tracer();
        Request request = call.detach();
        request.begin(call, options.timeoutNs(), context.requestTimeoutNs, tracer);
        callbacks.queue().mayAwaitQueue(true);
        call.starter = Thread.currentThread(); // a request that is rejected at once is returned as failed
        dispatcher.queue.admit(request, call);
        call.starter = null;
        return call;
    }

    /** Fills in the client's settings, for a call of several requests that begins on this thread. */
    CallOptions resolve(CallOptions options) {
        return new CallOptions(
                options.timeoutNs() == 0 ? context.requestTimeoutNs : options.timeoutNs(),
                context.tracer == null ? null : CallSpan.withCurrentParent(context.tracer));
    }

    /** A future for a call of several requests, which a callback may wait for. */
    <T> CompletableFuture<T> newCompoundFuture() {
        callbacks.queue().mayAwaitQueue(true);
        return new GuardedFuture<>(networkThreadTest);
    }

    /** Starts one of the client's own requests without ever blocking. */
    <T> CompletableFuture<T> startInternal(Call<T> call) {
        return startInternal(call, context.requestTimeoutNs);
    }

    <T> CompletableFuture<T> startInternal(Call<T> call, long timeoutNs) {
        Request request = call.detach();
        request.mark(Trait.INTERNAL);
        request.mark(Trait.PRIORITY);
        request.begin(call, 0, timeoutNs, null);
        dispatcher.submit(request);
        return call;
    }

    /** Runs the task on a network thread. */
    void schedule(Runnable task, long delayNs) {
        connector.schedule(task, delayNs);
    }
}
