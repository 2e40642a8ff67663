package io.stele.client.internal.watch;

import io.stele.client.Header;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Status;
import io.stele.client.WatchEnd;
import io.stele.client.WatchProgress;
import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.codec.ReplyFields;
import io.stele.client.internal.codec.RequestWriter;
import io.stele.client.internal.connection.ConnectionToken;
import io.stele.client.internal.connection.MemberConnection;
import io.stele.client.internal.connection.WatchLink;
import io.stele.client.internal.dial.LinkConnection;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.settings.Endpoint;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PingReplyDecoder;
import io.stele.protocol.codec.WatchCancelCause;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Speaks for one kind of {@link Watches} to one member, on a socket of their own or on a {@link WatchLink}. It
 * runs entirely on the watch thread.
 *
 * <p>While there are watches, it has one keep-alive. That pings the server, which is left if nothing arrives until the
 * next one. It also requests the watches' progress, or an idle watch would resume at an old revision after a failover.
 */
final class WatchConnection implements WatchLink.Handler {
    /** Requests that may await a reply at once. Further ones are queued here, without a limit. */
    private static final int IN_FLIGHT_MAX = 256;

    /** A lost member is noticed within two of these, and a cache promises eight seconds. */
    static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(3500);

    /** The link to etcd needs several progress requests in that time, to find a stream that hangs behind a proxy. */
    private static final long ETCD_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final int ETCD_SILENT_CHECKS_MAX = 4;

    /** How often watches that the member had no room for are requested again. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A request that is queued or awaits its reply. */
    private sealed interface Request {
        default void onLost(String text) {}
    }

    /** The watch may have ended, or have a new ID, by the time of the reply. */
    private record Create(OpenWatch watch, long watchId) implements Request {
        boolean isAwaited() {
            return watch.state == OpenWatch.State.CREATING && watch.watchId == watchId;
        }
    }

    private record Cancel(long watchId) implements Request {}

    /** A progress request by the application. */
    private record Progress(CompletableFuture<WatchProgress> result) implements Request {
        @Override
        public void onLost(String text) {
            result.completeExceptionally(Watches.lost(text));
        }
    }

    /** The periodic progress request, which advances the watches' resume revisions. */
    private record Bookmark() implements Request {}

    /** A bookmark that also tells one watch's listener. */
    private record WatchBookmark(OpenWatch watch) implements Request {}

    private final Watches client;
    private final Endpoint endpoint;
    private final WatchFrames frames = new WatchFrames();
    private final RequestWriter writer = new RequestWriter();
    private final Long2ObjectHashMap<Request> inFlight = new Long2ObjectHashMap<>();
    private final ArrayDeque<Request> queued = new ArrayDeque<>();
    private final ArrayDeque<Create> awaitingRoom = new ArrayDeque<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchCreatedReplyDecoder created = new WatchCreatedReplyDecoder();
    private final WatchCanceledReplyDecoder canceled = new WatchCanceledReplyDecoder();
    private final WatchProgressReplyDecoder progress = new WatchProgressReplyDecoder();
    private final ErrorReplyDecoder error = new ErrorReplyDecoder();
    private ServerConnection connection;

    /** Null if the watches have a socket of their own. */
    private @Nullable WatchLink link;

    private volatile @Nullable InetAddress address;
    private @Nullable ServerIdentity server;
    private ConnectionToken credentials;
    private long lastCorrelationId;
    private long checkedNs;
    private boolean isChecking;
    private boolean hasHeard;
    private int silentCount;
    private boolean isBookmarkPending;
    private boolean hasCreated;
    private boolean isClosed;

    WatchConnection(Watches client, Endpoint endpoint) {
        this.client = client;
        this.endpoint = endpoint;
    }

    /** Opens this connection within one for requests, instead of being dialled. */
    void attachTo(MemberConnection carrier, EventLoop watchThread) {
        address = carrier.address();
        link = new WatchLink(carrier, watchThread, this);
        connection = link;
        carrier.attach(link);
    }

    /** Null if the watches have a socket of their own. */
    @Nullable
    MemberConnection carrier() {
        return link == null ? null : link.carrier();
    }

    boolean isOpen() {
        return server != null && !isClosed;
    }

    /** Whether no request awaits its reply. */
    boolean isIdle() {
        return inFlight.isEmpty() && queued.isEmpty();
    }

    Endpoint endpoint() {
        return endpoint;
    }

    @Nullable
    InetAddress address() {
        return address;
    }

    ServerIdentity server() {
        return Objects.requireNonNull(server);
    }

    @Override
    public InetAddress chooseAddress(List<InetAddress> addresses) {
        address = client.endpoints().choose(endpoint, addresses);
        return address;
    }

    // ---- requests

    void create(OpenWatch watch) {
        watch.state = OpenWatch.State.CREATING;
        watch.isOnEtcd = LinkConnection.isEtcd(connection);
        queued.add(new Create(watch, watch.watchId));
        send();
    }

    void cancel(long watchId) {
        queued.add(new Cancel(watchId));
        send();
    }

    void progress(CompletableFuture<WatchProgress> result) {
        queued.add(new Progress(result));
        send();
    }

    /** Like the periodic request, but tells this watch's listener. */
    void progress(OpenWatch watch) {
        queued.add(new WatchBookmark(watch));
        send();
    }

    private void send() {
        while (isOpen() && inFlight.size() < IN_FLIGHT_MAX && !queued.isEmpty()) {
            Request next = queued.peek();
            byte[] request = encode(next);
            SteleException refusal = request != null && next instanceof Create ? refusal(request.length) : null;
            if (refusal != null) {
                // Later, because the caller may be iterating over the watches.
                connection.schedule(() -> refuse((Create) next, refusal), 0);
            } else if (request != null) {
                long correlationId = ++lastCorrelationId;
                int result = credentials.present();
                if (result == SendResult.QUEUED) {
                    result = connection.send(new HeapBuffer(request), 0, request.length, correlationId);
                }
                if (result != SendResult.QUEUED) {
                    // If the buffer is full, it drains when this thread returns. If closed, onClosed fails all
                    // requests.
                    connection.schedule(this::send, TimeUnit.MILLISECONDS.toNanos(1));
                    return;
                }
                inFlight.put(correlationId, next);
                startChecks();
                if (next instanceof Create create) {
                    create.watch.authToken = credentials.presented();
                }
            }
            queued.poll();
        }
    }

    /** The reason to refuse a watch locally, or null. The server would close the connection that all watches share. */
    private @Nullable SteleException refusal(int length) {
        return length > server().frameLengthMax()
                ? refused(Status.INVALID_ARGUMENT, ApiError.REQUEST_TOO_LARGE.text())
                : null;
    }

    private static SteleException refused(Status status, String text) {
        return SteleException.of(status, Outcome.NOT_APPLIED, text);
    }

    private void refuse(Create create, SteleException refusal) {
        if (create.isAwaited()) {
            client.refuse(create.watch, refusal);
        }
    }

    /** Returns null if the request is obsolete. */
    private byte @Nullable [] encode(Request next) {
        if (next instanceof Create create) {
            return create.isAwaited()
                    ? writer.createWatch(
                            create.watch.watchId, create.watch.nextRevision(), create.watch.key, create.watch.options)
                    : null;
        }
        return next instanceof Cancel cancel ? writer.cancelWatch(cancel.watchId) : writer.progressOf(List.of());
    }

    void close() {
        ServerConnection current = connection;
        if (current != null) {
            current.close();
        }
    }

    // ---- connection events

    @Override
    @Initializer
    public void onConnected(ServerConnection value, ServerIdentity identity) {
        connection = value;
        credentials = new ConnectionToken(client.authenticator(), value);
        // A carrier names its timeline before it serves a watch, and has the token anyway.
        if (!(link != null && identity.timeline().isPending()) && client.isOtherTimeline(identity)) {
            value.close();
            return;
        }
        lastCorrelationId = link == null ? 0 : link.firstCorrelationId();
        server = identity;

        client.opened(this);
        send();
    }

    @Override
    public void onTimeline(ServerIdentity identity) {
        if (isOpen()) {
            server = identity;
            client.onTimeline(this);
        }
    }

    @Override
    public void onSent(long correlationId) {}

    @Override
    public void onUnsent(long correlationId) {}

    @Override
    public void onTlsFailure(String text) {
        client.onTlsFailure(text);
    }

    @Override
    public void onClosed(String text) {
        isClosed = true;
        inFlight.values().forEach(request -> request.onLost(text));
        queued.forEach(request -> request.onLost(text));
        client.closed(this, text);
    }

    @Override
    public void fail(String text) {
        client.leave(this, text);
    }

    @Override
    public void onDropped(long watchId) {
        if (client.isCurrent(this)) {
            client.onDropped(watchId);
        }
    }

    @Override
    public void verifyTimeline() {
        client.timeline().verify();
    }

    private void heard() {
        hasHeard = true;
    }

    @Override
    public void onReceiving(long correlationId) {
        heard();
    }

    @Override
    public boolean carriesRequests() {
        return false;
    }

    @Override
    public boolean carriesStreams() {
        return false;
    }

    /** Bytes without a whole frame are part of a long one. */
    @Override
    public void onRepliesRead() {
        heard();
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        if (!client.isCurrent(this)) {
            return; // the watches have moved on
        }
        heard();
        switch (RequestFrame.templateId(buffer, offset)) {
            case WatchEventsDecoder.TEMPLATE_ID -> onEvents(buffer, offset, length);
            case WatchCreatedReplyDecoder.TEMPLATE_ID -> onCreated(buffer, offset);
            case WatchCanceledReplyDecoder.TEMPLATE_ID -> onCanceled(buffer, offset);
            case WatchProgressReplyDecoder.TEMPLATE_ID -> onProgress(buffer, offset);
            case ErrorReplyDecoder.TEMPLATE_ID -> onError(buffer, offset);
            case PingReplyDecoder.TEMPLATE_ID -> {}
            default ->
                throw new MalformedMessageException(
                        "message " + RequestFrame.templateId(buffer, offset) + " on a connection of watches");
        }
    }

    private @Nullable Request takeInFlight(DirectBuffer buffer, int offset) {
        Request request = inFlight.remove(ReplySplitter.correlationId(buffer, offset));
        if (request != null) {
            isBookmarkPending &= !(request instanceof Bookmark);
            send();
        }
        return request;
    }

    private void onEvents(DirectBuffer buffer, int offset, int length) {
        client.onEventBytes(length);
        frames.wrap(buffer, offset, length, server());
        client.timeline().onRevision(server(), ReplyFields.revision(buffer, offset));
        for (int i = 0; i < frames.watchCount(); i++) {
            OpenWatch watch = client.find(frames.watchId(i));
            if (watch != null) {
                try {
                    watch.onEvents(frames);
                } catch (RuntimeException | Error e) {
                    client.onListenerFailure(watch, e);
                }
            }
        }
    }

    private void onCreated(DirectBuffer buffer, int offset) {
        created.wrapAndApplyHeader(buffer, offset, header);
        long revision = created.revision();
        Request request = takeInFlight(buffer, offset);
        hasCreated = true;
        client.onServed();
        client.timeline().onRevision(server(), revision);
        if (request instanceof Create create && create.isAwaited()) {
            if (create.watch.nextRevision() == 0 && client.timeline().isCurrent(server())) {
                create.watch.restoreCount = client.timeline().restoreCount();
            }
            client.guarded(create.watch, () -> create.watch.onCreated(revision));
        }
    }

    private void onCanceled(DirectBuffer buffer, int offset) {
        canceled.wrapAndApplyHeader(buffer, offset, header);
        long watchId = canceled.watchId();
        long compactRevision = canceled.compactRevision();
        String reason = canceled.reason();
        boolean isPushed = canceled.correlationId() == 0;
        Request request = isPushed ? null : takeInFlight(buffer, offset);

        OpenWatch watch = isPushed
                ? client.find(watchId)
                : request instanceof Create create && create.isAwaited() ? create.watch : null;
        if (watch == null || (isPushed && watch.state != OpenWatch.State.ACTIVE)) {
            return;
        }
        if (compactRevision > 0) {
            client.end(
                    watch,
                    new WatchEnd(WatchEnd.Cause.COMPACTED, Status.OUT_OF_RANGE, Watches.COMPACTED, compactRevision));
        } else if (canceled.cause() == WatchCancelCause.INDEX_DROPPED) {
            client.onRefused(watch, refused(Status.FAILED_PRECONDITION, reason));
        } else if (isPushed && !Authenticator.isDenial(reason)) {
            watch.onLost();
            client.onUnserved(this, reason); // another member may be able to serve it
        } else {
            boolean isDenied = ErrorTexts.etcdError(reason) == ApiError.PERMISSION_DENIED;
            Status status = isDenied ? Status.PERMISSION_DENIED : Status.INVALID_ARGUMENT;
            client.onRefused(watch, refused(status, reason));
        }
    }

    private void onProgress(DirectBuffer buffer, int offset) {
        progress.wrapAndApplyHeader(buffer, offset, header);
        WatchProgress reached = new WatchProgress(progress.revision(), progress.synced() != 0);
        Header upTo = new Header(server().clusterId(), server().memberId(), progress.revision(), progress.raftTerm());
        long watchId = progress.watchId();
        client.timeline().onRevision(server(), upTo.revision());
        if (progress.correlationId() == 0) {
            OpenWatch watch = client.find(watchId);
            if (watch != null) {
                client.guarded(watch, () -> watch.onProgress(upTo));
            }
            return;
        }
        Request request = takeInFlight(buffer, offset);
        if (request instanceof Progress asked) {
            client.onProgress(upTo);
            asked.result.complete(reached);
            return;
        }
        client.onBookmark(upTo.revision());
        if (request instanceof WatchBookmark bookmark) {
            client.guarded(bookmark.watch, () -> bookmark.watch.onProgress(upTo));
        }
        // etcd may report an older revision than the watches have reached. Watches that catch up must leave a carrier.
        boolean mayMove = link != null || (progress.synced() != 0 && !LinkConnection.isEtcd(connection));
        if (mayMove && isIdle()) {
            client.onSynced();
        }
    }

    private void onError(DirectBuffer buffer, int offset) {
        error.wrapAndApplyHeader(buffer, offset, header);
        String text = error.text();
        boolean needsOtherMember = switch (error.code()) {
            case UNAVAILABLE, DATA_LOSS -> true;
            default -> client.hasOtherEndpoints() && ErrorTexts.etcdError(text) == ApiError.NOT_FOR_LEARNER;
        };
        // A user's quota has the same code as a full member, with etcd's text.
        boolean isFull = error.code() == ErrorCode.RESOURCE_EXHAUSTED
                && ErrorTexts.etcdError(text) == null
                && !LinkConnection.isEtcd(connection);
        Request request = takeInFlight(buffer, offset);
        if (request != null) {
            request.onLost(text);
        }
        if (needsOtherMember) {
            client.onUnserved(this, text);
        } else if (request instanceof Create create && create.isAwaited()) {
            if (isFull) {
                awaitRoom(create, text);
            } else {
                client.onRefused(create.watch, refused(Status.of(error.code()), text));
            }
        }
    }

    /** Tries another member, unless that would interrupt watches that this one serves. */
    private void awaitRoom(Create create, String text) {
        if (!hasCreated) {
            client.leaveAlone(this, text);
            return;
        }
        if (awaitingRoom.isEmpty()) {
            connection.schedule(this::retryCreates, RETRY_INTERVAL_NS);
        }
        awaitingRoom.add(create);
    }

    /** Repeats a few at a time, so that a client that leaks watches does not keep the member busy. */
    private void retryCreates() {
        for (int i = 0; i < IN_FLIGHT_MAX && !awaitingRoom.isEmpty(); i++) {
            queued.add(awaitingRoom.remove());
        }
        if (isOpen() && !awaitingRoom.isEmpty()) {
            connection.schedule(this::retryCreates, RETRY_INTERVAL_NS);
        }
        send();
    }

    /** Call with each request that awaits a reply. */
    private void startChecks() {
        if (!isChecking) {
            isChecking = true;
            ping(); // not every request gets a reply at once
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        hasHeard = false;
        checkedNs = client.scheduler().nanoTime();
        connection.schedule(this::check, checkIntervalNs());
    }

    private long checkIntervalNs() {
        return LinkConnection.isEtcd(connection) ? ETCD_CHECK_INTERVAL_NS : CHECK_INTERVAL_NS;
    }

    private void check() {
        isChecking = !isClosed && client.isCurrent(this) && (client.hasWatches() || !inFlight.isEmpty());
        if (!isChecking) {
            return;
        }
        // A slow listener may have kept this thread from reading the connection.
        boolean wasBlocked = client.scheduler().nanoTime() - checkedNs > checkIntervalNs() * 3 / 2;
        boolean isEtcd = LinkConnection.isEtcd(connection);
        hasHeard |= link != null && link.takeRead();
        silentCount = hasHeard ? 0 : silentCount + 1;
        if (silentCount >= (isEtcd ? ETCD_SILENT_CHECKS_MAX : 1) && !wasBlocked) {
            client.onSilent(this);
            return;
        }
        if (!isEtcd || !hasHeard) {
            ping();
        }
        requestBookmark();
        scheduleCheck();
    }

    void requestBookmark() {
        if (!isBookmarkPending && client.hasWatches()) {
            isBookmarkPending = true;
            queued.add(new Bookmark());
            send();
        }
    }

    private void ping() {
        HeapBuffer ping = new HeapBuffer(writer.ping());
        connection.send(ping, 0, ping.capacity(), ++lastCorrelationId);
    }
}
