package io.stele.client.internal.watch;

import io.stele.client.Bytes;
import io.stele.client.ClientStatistics;
import io.stele.client.Header;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Status;
import io.stele.client.WatchEnd;
import io.stele.client.WatchListener;
import io.stele.client.WatchProgress;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.Shutdown;
import io.stele.client.internal.connection.Connections;
import io.stele.client.internal.connection.Dials;
import io.stele.client.internal.connection.Homing;
import io.stele.client.internal.connection.MemberConnection;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.dial.Endpoints;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Timeline;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import io.stele.client.internal.value.WatchFields;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one kind, their thread, and the choice of their connection. The kinds form a chain, whose first link
 * stands for all of a client's watches. {@code WatchClient} describes what an application sees.
 */
public final class Watches implements Connections.WatchSide {
    static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    private static final WatchEnd CLOSED = new WatchEnd(WatchEnd.Cause.CLOSED, Status.CANCELLED, ClientCore.CLOSED, 0);
    private static final long BACKOFF_MIN_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long watches stay off a connection for requests whose member has failed only them. */
    private static final long AVOID_NS = TimeUnit.MINUTES.toNanos(1);

    private static final System.Logger LOG = System.getLogger("io.stele.client.WatchClient");

    /** Each kind of watch has a thread of its own, so a listener that blocks delays no other kind. */
    private enum Kind {
        LISTENED,
        NON_BLOCKING,
        POLLED
    }

    private final Connections connections;
    private final ClientCore client;
    private final ClientSettings settings;
    /** Shared with the request connections, which discover new endpoints. */
    private final Endpoints endpoints;

    private final Authenticator authenticator;
    private final Timeline timeline;

    /** The futures that the watch thread has yet to complete. Closing fails them even if a listener blocks it. */
    private final Map<Long, CompletableFuture<?>> pendingFutures = new ConcurrentHashMap<>();

    private long futureCount;

    /** The {@link #watches}, for other threads, and those that the watch thread has yet to take. */
    private final Set<OpenWatch> open = ConcurrentHashMap.newKeySet();

    private final Kind kind;

    /** Serves the next kind of watches; null for the last. */
    private final @Nullable Watches next;

    private final Shutdown shutdown;

    /** Shared by all kinds, because their watches can be on one connection. */
    private final AtomicLong lastWatchId;

    /** Created with the first watch. */
    private @Nullable Connector connector;

    private volatile boolean isClosed;

    /** Where the watches are served, if only {@link Homing} could move them from there; otherwise null. */
    private volatile @Nullable Endpoint servedAt;

    // Used only by the watch thread:
    private final Long2ObjectHashMap<OpenWatch> watches = new Long2ObjectHashMap<>();
    private final List<CompletableFuture<WatchProgress>> unsentProgressRequests = new ArrayList<>();
    private @Nullable WatchConnection connection;
    /** A connection in a better place, which takes the watches over once it is open; or null. */
    private @Nullable WatchConnection successor;

    /** Whether the watches have no connection, and get one once the requests have. */
    private boolean awaitsRequests;

    private @Nullable MemberConnection avoided;
    private long avoidedNs;

    private @Nullable Endpoint lostEndpoint;
    private int failureCount;
    private @Nullable String lastTlsFailure;

    public Watches(Connections connections) {
        this(connections, Kind.LISTENED, new AtomicLong());
    }

    private Watches(Connections connections, Kind kind, AtomicLong lastWatchId) {
        this.lastWatchId = lastWatchId;
        this.connections = connections;
        client = connections.client;
        this.kind = kind;
        timeline = client.timeline();
        authenticator = client.authenticator();
        settings = client.settings;
        endpoints = connections.endpoints;
        next = switch (kind) {
            case LISTENED -> new Watches(connections, Kind.NON_BLOCKING, lastWatchId);
            case NON_BLOCKING -> new Watches(connections, Kind.POLLED, lastWatchId);
            case POLLED -> null;
        };
        shutdown = new Shutdown("stele-watch-close", this::end, settings.threads);
    }

    public OpenWatch watch(Bytes key, WatchFields options, WatchListener listener) {
        Kind otherwise = listener instanceof EventBuffer ? Kind.POLLED : Kind.LISTENED;
        if (kind != (options.nonBlocking ? Kind.NON_BLOCKING : otherwise)) {
            return Objects.requireNonNull(next).watch(key, options, listener);
        }
        OpenWatch watch = new OpenWatch(this, lastWatchId.incrementAndGet(), key, options, listener);
        watch.restoreCount = timeline.restoreCount();
        start(watch, () -> {
            watches.put(watch.watchId, watch);
            if (endIfRestored(watch)) {
                return;
            }
            if (connection == null) {
                dial();
            } else if (connection.isOpen()) {
                connection.create(watch);
            }
        });
        return watch;
    }

    /** From here on, closing ends the watch, even if the watch thread never runs the task. */
    private synchronized void start(OpenWatch watch, Runnable task) {
        if (!isClosed) {
            open.add(watch);
        }
        run(watch.created(), task);
    }

    public CompletableFuture<WatchProgress> requestProgress() {
        CompletableFuture<WatchProgress> result = new GuardedFuture<>(this::inOwnThread);
        run(result, () -> {
            unsentProgressRequests.removeIf(CompletableFuture::isDone);
            if (connection == null) {
                dial();
            }
            if (connection != null && connection.isOpen()) {
                connection.progress(result);
            } else {
                unsentProgressRequests.add(result);
            }
        });
        settings.scheduler.unlessDone(
                result,
                settings.requestTimeoutNs,
                () -> result.completeExceptionally(new SteleException(
                        ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, "context deadline exceeded")));
        return result;
    }

    void requestProgress(OpenWatch watch) {
        runUnlessClosed(() -> {
            if (watch.state == OpenWatch.State.ACTIVE && connection != null && connection.isOpen()) {
                connection.progress(watch);
            }
        });
    }

    /** See {@link ClientStatistics#watchLag}. */
    public long lag() {
        long lag = next == null ? 0 : next.lag();
        for (OpenWatch watch : open) {
            if (watch.nextRevision() > 0) {
                lag = Math.max(lag, timeline.revision() + 1 - watch.nextRevision());
            }
        }
        return lag;
    }

    void pause(OpenWatch watch) {
        watch.requestPause();
        runUnlessClosed(() -> {
            watch.onPauseSeen();
            if (watch.state != OpenWatch.State.ENDED && watch.state != OpenWatch.State.PAUSED) {
                forget(watch);
                watch.onLost();
                watch.state = OpenWatch.State.PAUSED;
            }
        });
    }

    void resume(OpenWatch watch) {
        runUnlessClosed(() -> {
            if (watch.state == OpenWatch.State.PAUSED) {
                watch.state = OpenWatch.State.ABSENT;
                renumber(watch);
                if (connection != null && connection.isOpen()) {
                    connection.create(watch);
                }
            }
        });
    }

    /** Frames for the watch's earlier ID may still be on their way. */
    private void renumber(OpenWatch watch) {
        watches.remove(watch.watchId);
        watch.watchId = lastWatchId.incrementAndGet();
        watches.put(watch.watchId, watch);
    }

    void cancel(OpenWatch watch) {
        watch.requestPause(); // never resumed
        runUnlessClosed(() -> {
            if (watch.state != OpenWatch.State.ENDED) {
                forget(watch);
                end(watch, new WatchEnd(WatchEnd.Cause.CANCELED, Status.CANCELLED, "etcdserver: watch canceled", 0));
            }
        });
    }

    private void forget(OpenWatch watch) {
        boolean isKnown = watch.state == OpenWatch.State.CREATING || watch.state == OpenWatch.State.ACTIVE;
        if (isKnown && connection != null && connection.isOpen()) {
            connection.cancel(watch.watchId);
        }
    }

    public void close() {
        beginClose();
        if (!inWatchThread()) {
            awaitClosed(System.nanoTime() + Shutdown.WAIT_NS);
        }
    }

    public synchronized void beginClose() {
        isClosed = true;
        if (connector != null) {
            shutdown.start();
        }
        if (!pendingFutures.isEmpty()) {
            settings.scheduler.execute(() ->
                    pendingFutures.values().forEach(future -> future.completeExceptionally(CLOSED.toException())));
        }
        if (!open.isEmpty()) {
            settings.scheduler.execute(() -> open.forEach(watch -> watch.ended().complete(CLOSED)));
        }
        if (next != null) {
            next.beginClose();
        }
    }

    public void awaitClosed(long deadlineNs) {
        if (next != null) {
            next.awaitClosed(deadlineNs);
        }
        shutdown.await(deadlineNs);
    }

    public boolean inWatchThread() {
        return inOwnThread() || shutdown.inShutdownThread() || (next != null && next.inWatchThread());
    }

    synchronized boolean inOwnThread() {
        return connector != null && connector.inNetworkThread();
    }

    private void end() {
        connector().close();
        // The watch thread has ended, so this thread may use its state.
        Stream.of(connection, successor)
                .filter(left -> left != null && left.carrier() != null)
                .forEach(WatchConnection::close);
        for (OpenWatch watch : new ArrayList<>(watches.values())) {
            end(watch, CLOSED);
        }
        open.forEach(watch -> end(watch, CLOSED));
    }

    private synchronized void run(CompletableFuture<?> result, Runnable task) {
        if (isClosed) {
            throw new IllegalStateException(ClientCore.CLOSED);
        }
        long id = futureCount++;
        pendingFutures.put(id, result);
        var unused = result.whenComplete((value, failure) -> pendingFutures.remove(id));
        runUnlessClosed(task);
    }

    /** Ends the watches whose revisions belong to the timeline before a restore. */
    public synchronized void onRestore() {
        if (connector != null) {
            runUnlessClosed(this::endRestored);
        }
        if (next != null) {
            next.onRestore();
        }
    }

    private void endRestored() {
        new ArrayList<>(watches.values()).forEach(this::endIfRestored);
        if (connection != null && connection.isOpen() && !timeline.isCurrent(connection.server())) {
            leave(connection, Timeline.RESTORED);
        }
    }

    private boolean endIfRestored(OpenWatch watch) {
        if (watch.restoreCount == timeline.restoreCount() || watch.nextRevision() == 0) {
            return false;
        }
        forget(watch);
        end(watch, new WatchEnd(WatchEnd.Cause.COMPACTED, Status.OUT_OF_RANGE, Timeline.RESTORED, 0));
        return true;
    }

    /**
     * Runs the task on the watch thread, starting that if necessary. Tasks run in order, so a resume cannot overtake
     * its pause. Returns false if the client is closed.
     */
    private synchronized boolean runUnlessClosed(Runnable task) {
        if (isClosed) {
            return false;
        }
        if (connector == null) {
            connector = Connector.create(
                    settings, new DialerContext().clientName("stele-java-watch"), kind.name(), client.breakdown);
        }
        connector.execute(task);
        return true;
    }

    @Override
    public boolean isAway() {
        return isThisKindAway() || (next != null && next.isAway());
    }

    private boolean isThisKindAway() {
        Endpoint current = servedAt;
        return current != null && !open.isEmpty() && !endpoints.isHome(current);
    }

    @Override
    public synchronized void onRequestsConnected(long handshakeNs) {
        if (connector != null) {
            runUnlessClosed(() -> followRequests(handshakeNs));
        }
        if (next != null) {
            next.onRequestsConnected(handshakeNs);
        }
    }

    @Override
    public synchronized void onRequestsFailed() {
        if (connector != null) {
            runUnlessClosed(() -> {
                if (awaitsRequests) {
                    reportDisconnection();
                }
            });
        }
        if (next != null) {
            next.onRequestsFailed();
        }
    }

    @Override
    public void moveTo(Endpoint home) {
        if (isThisKindAway()) {
            runUnlessClosed(() -> {
                if (successor == null && servedAt != null) {
                    successor = dialAlone(home);
                }
            });
        }
        if (next != null) {
            next.moveTo(home);
        }
    }

    // ---- watch thread

    private void dial() {
        if (isClosed) {
            return; // the thread still runs its queued tasks while it shuts down
        }
        MemberConnection home = connections.homeConnection();
        awaitsRequests = home == null; // requests connect first, because leases depend on them
        if (home != null) {
            connection =
                    mayShare(home) ? attachTo(home) : dialAlone(endpoints.forWatches(lostEndpoint, failureCount <= 1));
        }
    }

    /** Polled watches make no garbage, and a client that always follows the leader would bring its watches there. */
    private boolean mayShare(MemberConnection home) {
        long nowNs = settings.scheduler.nanoTime();
        return kind != Kind.POLLED
                && !home.isEtcd()
                && !(settings.isCluster() && settings.alwaysFollowsLeader())
                && !connections.traffic.isHeavy(nowNs)
                && (home != avoided || nowNs - avoidedNs > AVOID_NS);
    }

    private @Nullable WatchConnection attachTo(MemberConnection carrier) {
        WatchConnection attached = new WatchConnection(this, carrier.endpoint());
        attached.attachTo(carrier, connector());
        return attached;
    }

    private @Nullable WatchConnection dialAlone(Endpoint endpoint) {
        WatchConnection dialled = new WatchConnection(this, endpoint);
        endpoints.dial(connector(), endpoint, dialled);
        return dialled;
    }

    /** The longer the requests' handshake took, the more clients are dialling, and the further a dial is put off. */
    private void followRequests(long handshakeNs) {
        MemberConnection home = connections.homeConnection();
        if (!awaitsRequests) {
            relocate();
        } else if (home != null && (mayShare(home) || lostEndpoint == null)) {
            redial();
        } else {
            connector().schedule(this::redial, settings.scheduler.random(handshakeNs, 3 * handshakeNs + 1));
        }
    }

    /** Begins to move watches that are served onto the requests' connection or off it, if that is where they belong. */
    private void relocate() {
        MemberConnection home = connections.homeConnection();
        if (isClosed || home == null || successor != null || connection == null || !connection.isOpen()) {
            return;
        }
        if (mayShare(home)) {
            successor = connection.carrier() == home ? null : attachTo(home);
        } else if (connection.carrier() != null) {
            successor = dialAlone(home.endpoint());
        }
    }

    void onEventBytes(int length) {
        if (kind != Kind.POLLED && connections.traffic.add(length, settings.scheduler.nanoTime())) {
            relocate();
        }
    }

    /** The watch resumes on a socket of its own, which a slow listener can hold back. */
    void onDropped(long watchId) {
        OpenWatch watch = find(watchId);
        if (watch != null) {
            watch.onLost();
            connections.traffic.fill(settings.scheduler.nanoTime());
            relocate();
        }
    }

    void opened(WatchConnection opened) {
        timeline.onOtherServer(opened.server());
        if (opened == connection) {
            startWatches(opened);
        } else if (opened != successor) {
            opened.close();
        } else if (!hasWatches() && connection().isIdle()) {
            handOver();
        } else {
            connection().requestBookmark();
            if (connection().carrier() != null) { // the requests may have left a member that hangs
                connector().schedule(() -> handOverTo(opened), WatchConnection.CHECK_INTERVAL_NS);
            }
        }
    }

    private void startWatches(WatchConnection opened) {
        if (failureCount > 0 && opened.carrier() == null) {
            timeline.verify();
        }
        createAbsent();
        unsentProgressRequests.forEach(opened::progress);
        unsentProgressRequests.clear();
    }

    private void createAbsent() {
        List<OpenWatch> all = new ArrayList<>(watches.values());
        all.sort(Comparator.comparingLong(watch -> watch.watchId));
        for (OpenWatch watch : all) {
            if (!endIfRestored(watch) && watch.state == OpenWatch.State.ABSENT) {
                renumber(watch);
                connection().create(watch);
            }
        }
    }

    /** The first task creates it, so the watch thread always has it. */
    private Connector connector() {
        return Objects.requireNonNull(connector);
    }

    /** There is one while it delivers replies or has a successor. */
    private WatchConnection connection() {
        return Objects.requireNonNull(connection);
    }

    boolean isCurrent(WatchConnection source) {
        return source == connection;
    }

    Scheduler scheduler() {
        return settings.scheduler;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    /** Recreates the watch at its next revision after a new login, or ends it if a login cannot help. */
    void onRefused(OpenWatch watch, SteleException refusal) {
        if (!authenticator.canRecover(watch.authToken, refusal.getMessage())
                || watch.tokenRefreshCount >= Authenticator.REFRESHES_MAX) {
            refuse(watch, refusal);
            return;
        }
        watch.onLost();
        var unused = authenticator
                .refresh(watch.authToken)
                .whenComplete((done, failure) -> connector()
                        .schedule(
                                () -> afterLogin(watch, failure),
                                failure == null ? BACKOFF_MIN_NS * watch.tokenRefreshCount : BACKOFF_MAX_NS));
    }

    private void afterLogin(OpenWatch watch, @Nullable Throwable failure) {
        if (watch.state != OpenWatch.State.ABSENT || isClosed) {
            return;
        }
        if (failure instanceof SteleException e && !e.isTransient()) {
            refuse(watch, e);
        } else if (connection != null && connection.isOpen()) {
            watch.tokenRefreshCount += failure == null ? 1 : 0;
            connection.create(watch);
        }
    }

    void onTlsFailure(String text) {
        if (!text.equals(lastTlsFailure) && failureCount <= endpoints.count()) {
            LOG.log(System.Logger.Level.WARNING, "cannot connect for watches, retrying: {0}", text);
        }
        lastTlsFailure = text;
    }

    /** The member has answered a create request, so the backoff starts over. */
    void onServed() {
        failureCount = 0;
    }

    void closed(WatchConnection closed, String text) {
        if (isClosed || client.dispatcher.isClosed) {
            return;
        }
        if (closed == successor) {
            successor = null;
            if (connection().carrier() != null) {
                createAbsent(); // dropped watches have waited for it
            }
        }
        if (closed != connection) {
            return;
        }
        LOG.log(System.Logger.Level.DEBUG, "watches lost their connection: {0}", text);
        connection = null;
        servedAt = null;
        lostEndpoint = closed.endpoint();
        if (successor != null) {
            successor.close();
            successor = null;
        }
        failureCount++;
        endpoints.addressFailed(closed.endpoint(), closed.address());
        reportDisconnection();
        connector().schedule(this::redial, Dials.delayNs(failureCount, endpoints.count(), settings.scheduler));
    }

    private void reportDisconnection() {
        for (OpenWatch watch : new ArrayList<>(watches.values())) {
            guarded(watch, watch::onDisconnected);
        }
    }

    private void redial() {
        awaitsRequests = false;
        if (connection == null && (hasWatches() || !unsentProgressRequests.isEmpty())) {
            dial();
        }
    }

    /** The member cannot serve watches at present. If the client has other members, its requests leave too. */
    void onUnserved(WatchConnection left, String text) {
        MemberConnection carrier = left.carrier();
        if (carrier != null && carrier.owner().watchesSilence()) {
            carrier.owner().onWatchesRefused(carrier);
            leave(left, text);
        } else {
            leaveAlone(left, text);
        }
    }

    /** Not even a ping was answered. The requests leave too, unless some are pending and may wait for longer. */
    void onSilent(WatchConnection left) {
        String text = "the member stopped responding";
        MemberConnection carrier = left.carrier();
        if (carrier != null
                && (!carrier.hasRequests() || (carrier.owner().watchesSilence() && !settings.hasAnswerTimeout))) {
            carrier.owner().leave(carrier);
            leave(left, text);
        } else {
            leaveAlone(left, text);
        }
    }

    /** Looks for another member, although the requests stay. */
    void leaveAlone(WatchConnection left, String text) {
        if (left.carrier() != null) {
            avoided = left.carrier();
            avoidedNs = settings.scheduler.nanoTime();
        }
        leave(left, text);
    }

    void leave(WatchConnection left, String text) {
        if (left == connection) {
            closed(left, text);
            left.close();
        }
    }

    /** The member has named its timeline again. Its frames from that timeline follow. */
    void onTimeline(WatchConnection source) {
        if (isOtherTimeline(source.server())) {
            leave(source, Timeline.RESTORED);
            source.close(); // it may be the successor
        } else {
            timeline.onOtherServer(source.server());
            endRestored();
        }
    }

    /** Whether the server's timeline is not the one that requests go to. If so, checks if they missed a restore. */
    boolean isOtherTimeline(ServerIdentity server) {
        if (timeline.isCurrent(server)) {
            return false;
        }
        timeline.verify();
        return true;
    }

    Endpoints endpoints() {
        return endpoints;
    }

    Timeline timeline() {
        return timeline;
    }

    boolean hasOtherEndpoints() {
        return endpoints.count() > 1;
    }

    @Nullable
    OpenWatch find(long watchId) {
        return watches.get(watchId);
    }

    void onProgress(Header upTo) {
        for (OpenWatch watch : new ArrayList<>(watches.values())) {
            guarded(watch, () -> watch.onProgress(upTo));
        }
    }

    boolean hasWatches() {
        return !watches.isEmpty();
    }

    /** All watches have received their events up to this revision. */
    void onBookmark(long revision) {
        for (OpenWatch watch : watches.values()) {
            watch.onBookmark(revision);
        }
    }

    /**
     * The watches have just learnt the member's revision, and await nothing. They move only now, because a compaction
     * would end one that resumed further back.
     */
    void onSynced() {
        if (successor != null && successor.isOpen()) {
            handOver();
            return;
        }
        relocate();
        servedAt = successor == null && connection().carrier() == null
                ? connection().endpoint()
                : null;
        connections.homing.check();
    }

    private void handOverTo(WatchConnection opened) {
        if (opened == successor) {
            handOver();
        }
    }

    private void handOver() {
        WatchConnection left = connection();
        connection = successor;
        successor = null;
        servedAt = null;
        left.close();
        watches.values().forEach(OpenWatch::onLost);
        startWatches(connection());
    }

    public void refuse(OpenWatch watch, SteleException refusal) {
        end(watch, new WatchEnd(WatchEnd.Cause.REFUSED, refusal.status(), refusal.getMessage(), 0), refusal);
    }

    void end(OpenWatch watch, WatchEnd end) {
        end(watch, end, end.toException());
    }

    private void end(OpenWatch watch, WatchEnd end, SteleException failure) {
        watches.remove(watch.watchId);
        open.remove(watch);
        guarded(watch, () -> watch.onEnd(end, failure));
    }

    /** A listener that throws ends its own watch only. */
    void guarded(OpenWatch watch, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) { // all watches share the connection, so it must stay open
            onListenerFailure(watch, e);
        }
    }

    void onListenerFailure(OpenWatch watch, Throwable e) {
        LOG.log(
                System.Logger.Level.ERROR,
                "the listener of the watch on " + watch.key + " threw; canceling the watch",
                e);
        if (watch.state != OpenWatch.State.ENDED) {
            forget(watch);
            end(watch, new WatchEnd(WatchEnd.Cause.CANCELED, Status.CANCELLED, "the listener threw " + e, 0));
        }
    }

    static SteleException lost(String text) {
        return new SteleException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "connection lost: " + text);
    }
}
