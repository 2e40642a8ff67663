package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.machine.index.Selection;
import io.stele.node.log.NodeConfig;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.read.ReplicaLag;
import io.stele.node.state.StateView;
import io.stele.node.watch.NewWatch;
import io.stele.node.watch.WatchHub;
import io.stele.node.watch.WatchLimits;
import io.stele.node.watch.WatchOptions;
import io.stele.node.watch.WatchOutput;
import io.stele.node.watch.WatchQuota;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Connects the watch hub to the node. Events are sent in the cycle that applies them, or batched shortly after.
 * Unsynced watchers read history after all other work of the cycle, within a bounded share.
 */
final class WatchRequests implements WatchOutput {
    private final NodeConfig config;
    private final RaftStatus raft;
    private final StateView state;
    private final Responder responder;
    private final ReplicaLag replica;
    private final WatchLimits limits;
    private final WatchHub hub;
    private final NanoClock clock;
    private final WatchPace pace;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchCreateRequestDecoder create = new WatchCreateRequestDecoder();
    private final WatchCancelRequestDecoder cancel = new WatchCancelRequestDecoder();
    private final WatchProgressRequestDecoder progress = new WatchProgressRequestDecoder();
    private final BytesView ids = new BytesView();
    /** Whether the watchers are served in this duty cycle. */
    private boolean hasTurn;

    private long ledNs;
    private long restingNs;

    WatchRequests(PipelineContext context, ReplicaLag replica) {
        this.replica = replica;
        clock = context.time().source();
        pace = new WatchPace(clock.nanoTime());
        config = context.config();
        raft = context.log().status();
        state = context.state();
        responder = context.responder();
        limits = config.watchLimits();
        hub = new WatchHub(state.machine(), limits, this, config.bootId());
    }

    WatchHub hub() {
        return hub;
    }

    void cancel(long connectionId, DirectBuffer buffer, int offset) {
        cancel.wrapAndApplyHeader(buffer, offset, header);
        hub.cancel(connectionId, cancel.correlationId(), cancel.watchId());
    }

    void create(Envelope request, long nowNs) {
        create.wrapAndApplyHeader(request.buffer(), request.offset(), header);
        byte[] key = new byte[create.keyLength()];
        create.getKey(key, 0, key.length);
        byte[] rangeEnd = new byte[create.rangeEndLength()];
        create.getRangeEnd(rangeEnd, 0, rangeEnd.length);
        NewWatch watch = new NewWatch(
                create.watchId(),
                create.startRevision(),
                key,
                rangeEnd,
                WatchOptions.of(create.flags()),
                null,
                request.principal(),
                quotaOf(request),
                responder.holder(request.connectionId()));
        hub.create(request.connectionId(), create.correlationId(), watch, nowNs);
    }

    /** The member's own requests have no account. */
    private static WatchQuota quotaOf(Envelope request) {
        return request.account() == null ? new WatchQuota() : request.account().watches();
    }

    void createSelecting(Envelope request, long nowNs) {
        if (!responder.isConnected(request.connectionId())) {
            return; // it was closed while the request waited for a read index
        }
        MessageSequence message = new MessageSequence().first(request.buffer(), request.offset(), request.length());
        SelectWatchRequestDecoder select = message.decode(new SelectWatchRequestDecoder());
        Selection selection = Selection.of(state.machine().indexes().catalog(), message);
        byte[] key = new byte[select.keyLength()];
        select.getKey(key, 0, key.length);
        byte[] rangeEnd = new byte[select.rangeEndLength()];
        select.getRangeEnd(rangeEnd, 0, rangeEnd.length);
        NewWatch watch = new NewWatch(
                select.watchId(),
                select.startRevision(),
                key,
                rangeEnd,
                WatchOptions.of(select.flags()),
                selection,
                request.principal(),
                quotaOf(request),
                responder.holder(request.connectionId()));
        hub.create(request.connectionId(), select.correlationId(), watch, nowNs);
    }

    void progress(long connectionId, DirectBuffer buffer, int offset, long nowNs) {
        progress.wrapAndApplyHeader(buffer, offset, header);
        if (state.serves()) {
            hub.deliverNow(nowNs); // flush batched events, so that the progress is current
        }
        ids.wrapSkipped(buffer, progress.skipWatchIds(), progress.limit());
        int count = ids.length() / Long.BYTES;
        if (count == 0) {
            hub.progress(connectionId, progress.correlationId());
            return;
        }
        long[] watchIds = new long[count];
        for (int i = 0; i < count; i++) {
            watchIds[i] = buffer.getLong(ids.offset() + i * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        }
        hub.progress(connectionId, progress.correlationId(), watchIds);
    }

    void onDisconnected(long connectionId) {
        hub.onDisconnected(connectionId);
    }

    /** A snapshot has replaced the state. */
    void onStateReplaced() {
        hub.machine(state.machine());
    }

    /** Drops watches of closed connections, and delivers the events that were applied. */
    int deliver(boolean isNodeBusy, long nowNs) {
        return hub.dropClosed() + deliverEvents(isNodeBusy, nowNs);
    }

    private int deliverEvents(boolean isNodeBusy, long nowNs) {
        restingNs = 0;
        boolean staysBehind = (state.areFilesLost() && !raft.isLeader()) || replica.isBehind();
        if (!state.serves() || staysBehind) {
            if (hub.watchCount() > 0) {
                hub.endAll(state.isFencedOrLost() || staysBehind ? ApiError.UNHEALTHY : ApiError.CORRUPT);
            }
            return 0;
        }
        if (raft.leaderId() != 0) {
            ledNs = nowNs;
        } else if (nowNs - ledNs >= config.leaderlessNs()) {
            ledNs = nowNs;
            hub.endLeaderless();
        }

        long beganNs = clock.nanoTime();
        hasTurn = pace.beginTurn(isNodeBusy, beganNs);
        if (!hasTurn) {
            return 0;
        }
        int workCount = timed(hub.deliver(nowNs), beganNs);
        restingNs = hub.restingNs(nowNs);

        return workCount;
    }

    /** How long batched events will still be delayed, if there are any. */
    long restingNs() {
        return restingNs;
    }

    /** Serves unsynced watchers. */
    int catchUp(boolean isBusy, long nowNs) {
        if (hub.sessionsBehind() == 0 || !hasTurn || !state.serves()) {
            return 0;
        }
        long beganNs = clock.nanoTime();
        return timed(hub.catchUp(limits.catchUpBytes(isBusy), nowNs) > 0 ? 1 : 0, beganNs);
    }

    private int timed(int workCount, long beganNs) {
        if (workCount > 0) {
            pace.onDelivered(beganNs, clock.nanoTime());
        }
        return workCount;
    }

    /** Flushes the clients' link. If that writes events, it counts as the watchers' time. */
    void flush(Runnable flushClients) {
        if (pace.awaitsFlush()) {
            long beganNs = clock.nanoTime();
            flushClients.run();
            pace.onFlushed(beganNs, clock.nanoTime());
        } else {
            flushClients.run();
        }
    }

    @Override
    public boolean hasCapacity(long connectionId) {
        return responder.hasCapacity(connectionId, limits.unsentBytesMax());
    }

    @Override
    public boolean send(long connectionId, DirectBuffer buffer, int offset, int length) {
        return responder.trySend(connectionId, buffer, offset, length);
    }

    @Override
    public boolean send(long connectionId, DirectBuffer head, int length, SharedBytes events) {
        return hasCapacity(connectionId) && responder.trySend(connectionId, head, length, events);
    }

    @Override
    public SharedPool sharedPool() {
        return responder.sharedPool();
    }

    @Override
    public boolean isPacing(long connectionId) {
        return responder.isPacing(connectionId);
    }

    @Override
    public void reply(long connectionId, DirectBuffer buffer, int offset, int length) {
        responder.send(connectionId, buffer, offset, length);
    }

    @Override
    public void onReached(Limit limit) {
        responder.limits().onReached(limit);
    }

    @Override
    public long raftTerm() {
        return raft.term();
    }
}
