package io.stele.client.etcd;

import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Network;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.protocol.ApiError;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.MessageTable;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DefragmentRequestDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.HashKvRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.IndexListRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.MoveLeaderRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.PingReplyEncoder;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.SnapshotRequestDecoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** One connection to a member of etcd, which looks to the client like one to Stele. It runs entirely on its loop. */
final class EtcdLink implements Network.Link {
    /** etcd does not tell its limit, and rejects what exceeds it. */
    private static final int FRAME_LENGTH_MAX = 64 * 1024 * 1024;

    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);

    final Connections connections;
    final List<Exchange> handshakes = new ArrayList<>();
    final EtcdTransport.Target target;
    final ReplyWriter replies;
    final RequestOrder order;
    final LongSupplier random;
    private final EventLoop loop;
    private final Network.Receiver receiver;
    private final Consumer<EtcdLink> onClosed;
    private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();
    private Caller caller = Caller.ANONYMOUS;
    private boolean isTokenUsable = true;

    /** Null until the handshake is done. */
    private Watches watches;

    /** The highest revision that the server has reported since it last reported too low a one. */
    private long revision;

    private long memberId;
    private boolean hasSeveralMembers;
    private boolean isClosed;

    EtcdLink(
            Supplier<Connection> dialer,
            EventLoop loop,
            LongSupplier random,
            EtcdTransport.Target target,
            Network.Receiver receiver,
            Consumer<EtcdLink> onClosed) {
        this.loop = loop;
        this.random = random;
        connections = new Connections(this, dialer);
        this.target = target;
        this.receiver = receiver;
        this.onClosed = onClosed;
        replies = new ReplyWriter(receiver);
        order = new RequestOrder(task -> loop.execute(() -> guarded(task)));
    }

    void open() {
        schedule(this::tick, TICK_NS);
        Connection connection = connections.current();
        Exchange handshake = Exchange.handshake(this, connection);
        schedule(
                () -> {
                    if (watches == null) {
                        close("no handshake in time");
                    }
                },
                target.timeoutNs());
        guarded(() -> MemberCalls.identify(
                handshake,
                (header, version) -> {
                    handshake.end();
                    onIdentified(header, version);
                },
                failure -> close(connection.explain(failure))));
    }

    /** A copy would only add to a single member's load, so a handshake first finds out whether there are others. */
    private void tick() {
        schedule(this::tick, TICK_NS);
        handshakes.stream().filter(Exchange::onTick).toList().forEach(Exchange::sendCopy);
        List<Exchange> silent =
                exchanges.values().stream().filter(Exchange::onTick).toList();
        if (mayReachOtherMember()) {
            silent.forEach(Exchange::sendCopy);
        } else if (!silent.isEmpty()
                && handshakes.isEmpty()
                && connections.current().isReady()) {
            Exchange handshake = Exchange.handshake(this, connections.current());
            MemberCalls.identify(
                    handshake,
                    (header, version) -> {
                        handshake.end();
                        onMember(header.getMemberId());
                    },
                    failure -> handshake.end()); // the next tick asks again
        }
        if (watches != null) {
            watches.onTick();
        }
    }

    void onMember(long respondingId) {
        if (respondingId != 0) {
            hasSeveralMembers |= memberId != 0 && memberId != respondingId;
            memberId = respondingId;
        }
    }

    /** Whether a new call can be made, and a proxy is known to spread calls over several members. */
    boolean mayReachOtherMember() {
        return hasSeveralMembers && connections.current().isReady();
    }

    private void onIdentified(ResponseHeader header, EtcdVersion version) {
        watches = new Watches(this, version.ordersProgress());
        watches.onHeader(header);
        replies.expectCluster(header.getClusterId());
        connections.use(connections.current(), header.getClusterId());
        receiver.onOpen(this, new Network.Server(header.getClusterId(), header.getMemberId(), FRAME_LENGTH_MAX));
    }

    void onServerStopping() {
        String text = "the server is closing the connection";
        if (!receiver.onGoodbye(text)) {
            close(text);
        }
    }

    boolean hasWatches() {
        return !watches.isEmpty();
    }

    /** Whether closing would hand requests back to the client, which retries them in any order. */
    boolean hasOrderToKeep() {
        return exchanges.values().stream().anyMatch(exchange -> exchange.isHeld() || exchange.isOrderedRead());
    }

    long revision() {
        return revision;
    }

    /**
     * A proxy keeps the connection while its cluster is restored, so only the revisions show that.
     *
     * @param expected the {@link #revision} before the request, or 0 if the response may be old
     */
    void onRevision(long reported, long expected) {
        if (reported > 0 && reported < expected) {
            revision = reported;
            receiver.onLowerRevision();
        } else {
            revision = Math.max(revision, reported);
        }
    }

    void onReceiving(long correlationId) {
        guarded(() -> receiver.onReceiving(correlationId));
    }

    @Override
    public void send(byte[] frame) {
        send(frame, null);
    }

    @Override
    public void send(byte[] frame, String traceparent) {
        guarded(() -> {
            HeapBuffer buffer = new HeapBuffer(frame);
            if (!RequestFrame.isValid(buffer, 0, frame.length)) {
                throw new MalformedMessageException("the frame is not a request");
            }
            MessageSequence request = new MessageSequence().first(buffer, 0, frame.length);
            long correlationId = ReplySplitter.correlationId(buffer, 0);
            Exchange exchange = new Exchange(this, correlationId, new Caller(caller.token(), false, traceparent));
            exchanges.put(correlationId, exchange);
            if (request.sessionId() != 0) { // numbered for Stele: the client would repeat it, and etcd apply it twice
                exchange.fail(Failure.of(ApiError.SESSION_NOT_FOUND));
            } else if (!isTokenUsable) {
                exchange.fail(Failure.of(ApiError.INVALID_AUTH_TOKEN));
            } else {
                route(exchange, request);
            }
        });
    }

    private void route(Exchange exchange, MessageSequence request) {
        switch (request.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> KvCalls.put(exchange, request);
            case RangeRequestDecoder.TEMPLATE_ID -> KvCalls.range(exchange, request);
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> KvCalls.delete(exchange, request);
            case TxnRequestDecoder.TEMPLATE_ID -> KvCalls.txn(exchange, request);
            case CompactRequestDecoder.TEMPLATE_ID -> KvCalls.compact(exchange, request);
            case LeaseGrantRequestDecoder.TEMPLATE_ID -> LeaseCalls.grant(exchange, request);
            case LeaseRevokeRequestDecoder.TEMPLATE_ID -> LeaseCalls.revoke(exchange, request);
            case LeaseKeepAliveRequestDecoder.TEMPLATE_ID -> LeaseCalls.keepAlive(exchange, request);
            case LeaseTimeToLiveRequestDecoder.TEMPLATE_ID -> LeaseCalls.timeToLive(exchange, request);
            case LeaseLeasesRequestDecoder.TEMPLATE_ID -> LeaseCalls.list(exchange);
            case WatchCreateRequestDecoder.TEMPLATE_ID -> watches.create(exchange, request);
            case WatchCancelRequestDecoder.TEMPLATE_ID -> watches.cancel(exchange, request);
            case WatchProgressRequestDecoder.TEMPLATE_ID -> watches.progress(exchange);
            case PingRequestDecoder.TEMPLATE_ID ->
                MemberCalls.ping(
                        exchange, false, () -> exchange.acknowledge(new PingReplyEncoder(), ReplyWriter.NO_HEADER));
            case MemberListRequestDecoder.TEMPLATE_ID -> MemberCalls.list(exchange, request);
            case MemberChangeRequestDecoder.TEMPLATE_ID -> MemberCalls.change(exchange, request);
            case StatusRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.status(exchange);
            case MoveLeaderRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.moveLeader(exchange, request);
            case AlarmRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.alarm(exchange, request);
            case SnapshotRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.snapshot(exchange);
            case DefragmentRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.defragment(exchange);
            case DowngradeRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.downgrade(exchange, request);
            case HashKvRequestDecoder.TEMPLATE_ID -> MaintenanceCalls.hashKv(exchange, request);
            case AuthenticateRequestDecoder.TEMPLATE_ID -> AuthCalls.authenticate(exchange, request);
            case AuthChangeRequestDecoder.TEMPLATE_ID -> AuthCalls.change(exchange, request);
            case AuthReadRequestDecoder.TEMPLATE_ID -> AuthCalls.read(exchange, request);
            // Not UNIMPLEMENTED, which would turn deduplication off even if the client has moved to Stele since.
            case OpenSessionRequestDecoder.TEMPLATE_ID -> exchange.fail(Failure.of(ApiError.SESSION_NOT_FOUND));
            case SelectRequestDecoder.TEMPLATE_ID,
                    SelectWatchRequestDecoder.TEMPLATE_ID,
                    IndexCreateRequestDecoder.TEMPLATE_ID,
                    IndexDropRequestDecoder.TEMPLATE_ID,
                    IndexListRequestDecoder.TEMPLATE_ID -> exchange.fail(Failure.unsupported(EtcdTransport.NO_INDEXES));
            default ->
                exchange.fail(Failure.unsupported(
                        "stele: etcd does not support Stele's " + MessageTable.name(request.templateId())));
        }
    }

    @Override
    public void credentials(String token) {
        caller = new Caller(token, false, null);
        isTokenUsable = caller.hasPrintableToken();
    }

    @Override
    public boolean isHeld(long correlationId) {
        Exchange exchange = exchanges.get(correlationId);
        return exchange != null && exchange.isHeld();
    }

    @Override
    public void cancel(long correlationId) {
        Exchange exchange = exchanges.get(correlationId);
        if (exchange != null) {
            exchange.end();
        }
    }

    void onEnded(long correlationId) {
        exchanges.remove(correlationId);
    }

    void schedule(Runnable task, long delayNs) {
        loop.schedule(() -> guarded(task), delayNs);
    }

    /** Runs a task unless the link is closed. A task that throws may have lost a reply, so that closes the link. */
    void guarded(Runnable task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            close(e.toString());
        }
    }

    @Override
    public void close() {
        close("the client closed the connection");
    }

    void close(String text) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        onClosed.accept(this);
        try {
            connections.close();
            for (Exchange exchange : List.copyOf(exchanges.values())) {
                if (exchange.isHeld()) {
                    exchange.fail(Failure.UNSENT);
                }
            }
        } finally {
            exchanges.clear();
            receiver.onClosed(text);
        }
    }
}
