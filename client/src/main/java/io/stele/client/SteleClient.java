package io.stele.client;

import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Shutdown;
import io.stele.client.internal.connection.ConnectionSlot;
import io.stele.client.internal.connection.Connections;
import io.stele.client.internal.kv.KvCalls;
import io.stele.client.internal.kv.Namespace;
import io.stele.client.internal.lease.LeaseRenewals;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.ClientMemory;
import io.stele.client.internal.request.Timeline;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.value.Values;
import io.stele.client.internal.watch.Watches;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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

    static {
        // Without an ID, Netty warns on hosts that have only a loopback interface. Shading renames this property,
        // so the application's own Netty is not affected.
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:01");
        // The JDK's flight recorder would keep Netty's listener, and with it the application's class loader.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        ClientAccess access = new ClientAccess();
        RecipeAccess.INSTANCE.set(access);
        Values.ACCESS.set(access);
    }

    final ClientCore core;
    final Connections connections;
    final Watches watches;
    final LeaseRenewals renewals;
    private final Shutdown shutdown;

    private final KvClient kv;
    private final LeaseClient lease;
    private final MaintenanceClient maintenance;
    private final ClusterClient cluster;
    private final AuthClient auth;
    private final WatchClient watch;
    private final RawClient raw;

    private final Object streamsLock = new Object();

    /** Carries streamed ranges and snapshots, whose handlers may block its network thread. Created on first use. */
    private volatile @Nullable SteleClient streams;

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
        ClientSettings settings = context.settings;
        settings.conclude();
        SteleClient client = new SteleClient(settings, null);
        settings.statisticsReaders.forEach(reader -> reader.accept(client::statistics));
        if (settings.connectLazily) {
            return client;
        }
        try {
            client.connections.awaitFirst();
            Authenticator authenticator = client.core.authenticator();
            if (authenticator.hasCredentials()) {
                BlockingClient.await(authenticator.refresh(Authenticator.Token.NONE));
            }
            return client;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /** With a parent, creates the parent's client for streams. */
    private SteleClient(ClientSettings settings, @Nullable Connections parent) {
        shutdown = new Shutdown("stele-client-close", this::end, settings.threads);
        connections = new Connections(settings, parent, this::onRestore, () -> close(false));
        core = connections.client;
        watches = new Watches(connections);
        renewals = new LeaseRenewals(core);

        kv = new KvClient(new KvCalls(core, this::streams));
        lease = new LeaseClient(this, renewals, Bytes.EMPTY, CallOptions.DEFAULT);
        maintenance = new MaintenanceClient(this);
        cluster = new ClusterClient(core);
        auth = new AuthClient(core);
        watch = new WatchClient(watches);
        raw = new RawClient(connections.slots);

        connections.start(watches, renewals::anyEndsWithin);
        core.startMonitor();
    }

    private void onRestore() {
        connections.endpoints.onRestore();
        watches.onRestore();
        renewals.loseAll(Timeline.RESTORED);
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
        return new BufferClient(this, namespace);
    }

    /**
     * Waits in the queue for capacity without blocking. The future completes like a callback when it is this call's
     * turn, or when the client is closed. One request is then neither refused for the limits nor blocked: the first
     * that a stage of the future starts, or else the next one of the thread that has called this method. A turn that
     * stays unused lapses after one to two request timeouts.
     */
    public CompletableFuture<@Nullable Void> awaitCapacity() {
        return core.dispatcher.callers.current().awaitCapacity();
    }

    /** Returns the client's load at this moment, without a request to the cluster. */
    public ClientStatistics statistics() {
        ClientMemory budget = core.dispatcher.budget;
        return new ClientStatistics(
                budget.inFlightCount(),
                budget.inFlightBytes(),
                core.dispatcher.queue.requestCount(),
                core.dispatcher.retryCount.get(),
                watches.lag());
    }

    /** Returns the interface for frames of the native protocol, without retries. See {@link #newBufferClient}. */
    public RawClient raw() {
        return raw;
    }

    /** Returns the low-level interface of one connection, numbered from 0. */
    public RawClient raw(int connection) {
        return new RawClient(new ConnectionSlot[] {connections.slots[connection]});
    }

    /**
     * Withdraws latches, registrations and pending waits, fails pending requests, ends watches and keep-alives, and
     * closes the connections. Lease sessions and held locks that were not closed first last until their TTL ends.
     *
     * <p>Waits up to three seconds for the cluster and for running callbacks and listeners, even if interrupted, or not
     * at all on one of the client's own threads.
     */
    @Override
    public void close() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            close(core.mayBlock() && !watches.inWatchThread() && (streams == null || streams.core.mayBlock()));
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void close(boolean mayWait) {
        long deadlineNs = System.nanoTime() + Shutdown.WAIT_NS;
        core.releases.close(() -> mayWait && !core.dispatcher.isClosed && core.dispatcher.isConnected());
        connections.closeSessions();
        synchronized (streamsLock) {
            core.dispatcher.isClosed = true;
        }
        core.onConnectionChange();
        renewals.close();

        shutdown.start();
        watches.beginClose();
        if (streams != null) {
            streams.core.dispatcher.isClosed = true;
            streams.shutdown.start();
        }
        if (mayWait) {
            shutdown.await(deadlineNs);
            watches.awaitClosed(deadlineNs);
            if (streams != null) {
                streams.shutdown.await(deadlineNs);
            }
            core.callbacks().awaitIdle(deadlineNs);
        }
    }

    /**
     * Returns whether a member is connected at the moment. A client also closes itself, after an error such as a full
     * heap has interrupted the work of its network threads.
     */
    public ConnectionState connectionState() {
        return core.connectionState();
    }

    /**
     * Like {@link #connectionState}, but also tells whether the connected member knows a leader. From the first call
     * on, which waits for the member's answer, the client asks once a second.
     */
    public ClusterState clusterState() {
        return core.clusterState();
    }

    @Override
    public long restoreCount() {
        return core.restoreCount();
    }

    @Override
    public Duration requestTimeout() {
        return Duration.ofNanos(core.settings.requestTimeoutNs);
    }

    @Override
    public boolean isClosed() {
        return core.isClosed();
    }

    private void end() {
        connections.close();
        core.dispatcher.failWaiting();
        core.callbacks().hurry();
    }

    /** The client that carries streamed ranges and snapshots. */
    ClientCore streams() {
        synchronized (streamsLock) {
            if (core.settings.directCallbacks || core.dispatcher.isClosed) {
                return core;
            }
            if (streams == null) {
                streams = new SteleClient(core.settings, connections);
            }
            return streams.core;
        }
    }
}
