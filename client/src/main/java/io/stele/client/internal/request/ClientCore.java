package io.stele.client.internal.request;

import io.stele.client.ClusterState;
import io.stele.client.ConnectionState;
import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.RequestTracer;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.Releases;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.codec.ArrayPool;
import io.stele.client.internal.codec.Headers;
import io.stele.client.internal.codec.RequestWriter;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.dial.DialerContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What all requests of one client share, and the ways to start one. It knows the connections only as a {@link Router}.
 */
public final class ClientCore {
    public static final String CLOSED = "the client was closed";

    /** For requests whose replies are not needed. */
    public static final ReplyHandler IGNORE_REPLY = new ReplyHandler() {
        @Override
        public void onReply(long token, DirectBuffer buffer, int offset, int length) {}

        @Override
        public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {}
    };

    public final ClientSettings settings;
    public final Connector connector;
    public final Dispatcher dispatcher;
    public final Releases releases;
    final WriteTrackers writeTrackers;
    public final RequestPool requests;
    public final ArrayPool arrays;
    public final Headers headers = new Headers();
    final BooleanSupplier networkThreadTest;
    public final Breakdown breakdown;

    private final Timeline timeline;
    private final LeaderMonitor leaderMonitor;
    private final Callbacks callbacks;
    private final Authenticator authenticator;
    private final boolean isForStreams;

    /**
     * With a parent, creates the core of its client for streams, which shares the callbacks, token and timeline.
     *
     * @param onRestore runs when the client's timeline has ended
     * @param close closes the whole client without waiting, after a {@link Breakdown}
     */
    public ClientCore(
            ClientSettings settings, @Nullable ClientCore parent, Router router, Runnable onRestore, Runnable close) {
        this.settings = settings;
        requests = new RequestPool(this, settings);
        arrays = new ArrayPool(2 * settings.inFlightBytesMax);
        releases = new Releases(settings.scheduler);
        isForStreams = parent != null;
        breakdown = parent != null ? parent.breakdown : new Breakdown(this, close);
        callbacks = parent != null ? parent.callbacks : new Callbacks(settings);
        authenticator = parent != null
                ? parent.authenticator
                : new Authenticator(Logins.source(this, settings), router::findLeader);
        timeline = parent != null ? parent.timeline : new Timeline(this, onRestore);
        leaderMonitor = new LeaderMonitor(this, settings);
        connector = Connector.create(
                settings,
                new DialerContext().loopCount(settings.threadCount),
                isForStreams ? null : "requests",
                breakdown);

        networkThreadTest = connector::inNetworkThread;
        writeTrackers = new WriteTrackers(networkThreadTest);
        dispatcher = new Dispatcher(this, settings, connector, router);
        if (!isForStreams) {
            callbacks.attach(connector, dispatcher);
        }
    }

    /** Begins to ask for the leader, if the application listens to the cluster's state. */
    public void startMonitor() {
        if (!isForStreams && !settings.clusterListeners.isEmpty()) {
            leaderMonitor.start();
        }
    }

    public Scheduler scheduler() {
        return settings.scheduler;
    }

    public Timeline timeline() {
        return timeline;
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    public boolean isForStreams() {
        return isForStreams;
    }

    public RequestWriter writer() {
        return new RequestWriter();
    }

    /** Whether the caller is an application thread. */
    public boolean mayBlock() {
        return !callbacks.inCallback() && !connector.inNetworkThread();
    }

    public <T> CompletableFuture<T> start(Call<T> call, CallOptions options) {
        RequestTracer tracer = options.tracer() == null ? settings.tracer : options.tracer();
        Request request = call.detach();
        request.begin(call, options.timeoutNs(), settings.requestTimeoutNs, tracer);
        callbacks.queue().mayAwaitQueue(true);
        call.starter = Thread.currentThread(); // a request that is rejected at once is returned as failed
        dispatcher.queue.admit(request, call);
        call.starter = null;
        return call;
    }

    /** Fills in the client's settings, for a call of several requests that begins on this thread. */
    public CallOptions resolve(CallOptions options) {
        return new CallOptions(
                options.timeoutNs() == 0 ? settings.requestTimeoutNs : options.timeoutNs(),
                settings.tracer == null ? null : CallSpan.withCurrentParent(settings.tracer));
    }

    /** A future for a call of several requests, which a callback may wait for. */
    public <T> CompletableFuture<T> newCompoundFuture() {
        callbacks.queue().mayAwaitQueue(true);
        return new GuardedFuture<>(networkThreadTest);
    }

    /** Starts one of the client's own requests without ever blocking. */
    <T> CompletableFuture<T> startInternal(Call<T> call) {
        return startInternal(call, settings.requestTimeoutNs);
    }

    public <T> CompletableFuture<T> startInternal(Call<T> call, long timeoutNs) {
        Request request = call.detach();
        request.mark(Trait.INTERNAL);
        request.mark(Trait.PRIORITY);
        request.begin(call, 0, timeoutNs, null);
        dispatcher.submit(request);
        return call;
    }

    /** Runs the task on a network thread. */
    public void schedule(Runnable task, long delayNs) {
        connector.schedule(task, delayNs);
    }

    public void onConnectionChange() {
        if (!isForStreams) {
            callbacks.onConnectionChange(this::connectionState);
            if (leaderMonitor.hasResult()) {
                callbacks.onClusterChange(this::clusterState);
            }
        }
    }

    public void onRepliesRead() {
        callbacks.queue().flush();
        dispatcher.queue.drain();
    }

    public ConnectionState connectionState() {
        if (dispatcher.isClosed) {
            return ConnectionState.CLOSED;
        }
        return dispatcher.isConnected() ? ConnectionState.CONNECTED : ConnectionState.DISCONNECTED;
    }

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

    public long restoreCount() {
        return timeline.restoreCount();
    }

    public boolean isClosed() {
        return releases.isClosing() || dispatcher.isClosed;
    }
}
