package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.wire.WatchWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.Limit;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.SharedBytes;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * One Watch stream. It has a dedicated connection to the node, whose watch IDs are the stream's. While the client does
 * not read, that connection is paused: an unsynced watcher costs the node no memory.
 *
 * <p>The node may split one revision's events into fragments, and interleave those of several watches. They are
 * buffered here until the revision is complete. A watch that requested fragments then gets them consecutively, because
 * etcd's client loses events if another response comes between them. Any other watch gets one response.
 * {@link WatchFlow} charges the buffered fragments to a budget.
 */
final class WatchCall implements Requests<WatchRequest>, LocalHandler {
    /** The watch ID in responses for the whole stream, or for a watch that could not be created. */
    private static final long NO_WATCH = -1;
    /** Create requests that may await the node's reply at once. */
    private static final int CREATING_MAX = 1_000;

    /** The heap that a buffered fragment takes until it is sent, besides its bytes. */
    private static final int FRAGMENT_OVERHEAD = 1024;

    private static final long PROGRESS_REPEAT_MS = 250;

    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final boolean requireLeader;
    private final NodeConnection dedicated;
    private final Long2ObjectHashMap<Watch> watches = new Long2ObjectHashMap<>();
    private final WatchWriter writer;
    private final WatchEventsDecoder frame = new WatchEventsDecoder();
    private final WatchEventDecoder firstEvent = new WatchEventDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageSequence sequence = new MessageSequence();
    private final WatchFlow flow;

    private int creatingCount;
    private boolean hasHadWatch;
    private boolean isProgressScheduled;
    /** Whether the stream carries a single watch and ends with it. */
    private boolean isSingleWatch;
    /** Buffered fragments of all watches. A shared fragment counts once for each watch. */
    private long pendingBytes;

    /** One watch of the stream. */
    private static final class Watch {
        final boolean fragment;
        /** The store's revision at its creation. As in etcd, responses from history have that in their header. */
        long createdRevision;
        /** The fragments of an incomplete revision, or null. */
        EventChain pending;

        long pendingRevision;
        /** The watch is being cancelled because a revision was too long. */
        boolean isTooLong;

        Watch(boolean fragment) {
            this.fragment = fragment;
        }
    }

    WatchCall(NodeCalls node, ResponseSink<WireMessage> sink) {
        this.node = node;
        this.sink = sink;
        requireLeader = sink.requiresLeader();
        writer = new WatchWriter(node.reader()::member, sink.isJson());
        dedicated = node.openDedicatedConnection(this, sink.holder());
        flow = new WatchFlow(node, sink, dedicated);
        sink.onReady(() -> {
            flow.resume(pendingBytes);
            endIfOver();
        });
        sink.onCancel(this::leave);
    }

    private void leave() {
        dedicated.close();
        watches.values().forEach(this::drop);
        watches.clear();
        flow.end();
    }

    // ---- requests from the client

    @Override
    public void onRequest(WatchRequest request) {
        flow.onRequest();
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> requestProgress();
            case REQUESTUNION_NOT_SET -> {
                // ignored, as etcd does
            }
        }
    }

    @Override
    public boolean takesMore(boolean isCallerReady) {
        return flow.takesRequest() && creatingCount < CREATING_MAX;
    }

    /** Watches continue after the client half-closes the stream. */
    @Override
    public void onEnd() {}

    private void requestProgress() {
        dedicated.call(sink.caller(), node.writer().watchProgress(), onReply(this::onProgress));
    }

    private void repeatProgressRequest() {
        isProgressScheduled = false;
        if (!sink.isOver()) {
            requestProgress();
        }
    }

    private void create(WatchCreateRequest request) {
        create(node.writer().watchCreate(request, requireLeader), new Watch(request.getFragment()));
    }

    /** Creates the stream's only watch. The function writes its request, given whether it requires a leader. */
    void createOnly(BiFunction<RequestWriter, Boolean, RequestWriter> write) {
        isSingleWatch = true;
        if (!sink.isOver()) {
            create(write.apply(node.writer(), requireLeader), new Watch(false));
        }
    }

    private void create(RequestWriter request, Watch watch) {
        creatingCount++;
        dedicated.call(sink.caller(), request, new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                creatingCount--;
                onCreated(reply, watch);
                releaseUnusedConnection();
            }

            @Override
            public void onFailure(Status status) {
                onError(status, 0, 0);
            }

            @Override
            public void onError(Status status, long revision, long raftTerm) {
                creatingCount--;
                onNotCreated(status, revision, raftTerm);
                releaseUnusedConnection();
            }
        });
    }

    /** The watch may not exist yet. The node handles both requests in order, and ignores an unknown ID. */
    private void cancel(long watchId) {
        dedicated.call(sink.caller(), node.writer().watchCancel(watchId), onReply(this::onCanceled));
    }

    /** A client that may not watch must not use up the node's connections. The next request opens a new one. */
    private void releaseUnusedConnection() {
        if (!hasHadWatch && dedicated.isIdle()) {
            dedicated.close();
        }
    }

    /** A reply handler that ends the stream on a failure. */
    private ReplyHandler onReply(Consumer<MessageSequence> handler) {
        return new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                handler.accept(reply);
                releaseUnusedConnection();
            }

            @Override
            public void onFailure(Status status) {
                fail(status);
            }
        };
    }

    // ---- replies from the node

    private void onCreated(MessageSequence reply, Watch watch) {
        if (reply.templateId() == WatchCanceledReplyDecoder.TEMPLATE_ID) {
            WatchCanceledReplyDecoder canceled = canceled(reply);
            send(response(canceled.revision(), canceled.raftTerm(), NO_WATCH)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCompactRevision(canceled.compactRevision())
                    .setCancelReason(canceled.reason()));
            return;
        }
        WatchCreatedReplyDecoder created = new WatchCreatedReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        watches.put(created.watchId(), watch);
        hasHadWatch = true;
        watch.createdRevision = created.revision();
        send(response(created.revision(), created.raftTerm(), created.watchId()).setCreated(true));
    }

    /** A watch that is denied, or exceeds its user's quota, does not end the other watches of the stream. */
    private void onNotCreated(Status status, long revision, long raftTerm) {
        if (isSingleWatch || (!isOverQuota(status) && !Statuses.isAuthFailure(status))) {
            fail(status);
            return;
        }
        send(response(revision, raftTerm, NO_WATCH)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(cancelReason(String.valueOf(status.getDescription()))));
    }

    private static boolean isOverQuota(Status status) {
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED && Statuses.is(status, ApiError.TOO_MANY_REQUESTS);
    }

    private void onProgress(MessageSequence reply) {
        WatchProgressReplyDecoder progress = new WatchProgressReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        boolean isOfAll = progress.watchId() == NO_WATCH;
        if (!isOfAll || (progress.synced() != 0 && !watches.isEmpty())) {
            send(response(progress.revision(), progress.raftTerm(), progress.watchId()));
        } else if (sink.isJson() && !watches.isEmpty() && !isProgressScheduled) {
            // etcd drops a progress request while a watch is behind, but the sender of an HTTP body cannot ask again.
            isProgressScheduled = true;
            var unused =
                    node.eventLoop().schedule(this::repeatProgressRequest, PROGRESS_REPEAT_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void onCanceled(MessageSequence reply) {
        WatchCanceledReplyDecoder canceled = canceled(reply);
        Watch watch = watches.remove(canceled.watchId());
        if (watch == null) {
            return;
        }
        drop(watch);
        flow.settle(pendingBytes);
        String reason = watch.isTooLong
                ? "stele: the events of one revision exceed " + (node.revisionBytesMax() >> 20)
                        + " MiB; list the keys again and restart the watch"
                : canceled.reason();
        // etcd's clients give up a cancelled watch, but retry on another member if the stream is UNAVAILABLE.
        if (ErrorTexts.etcdError(reason) == ApiError.UNHEALTHY
                || (requireLeader && ErrorTexts.etcdError(reason) == ApiError.NO_LEADER)) {
            fail(Status.UNAVAILABLE.withDescription(reason));
            return;
        }
        // etcd reports no revision with a compaction, since the client cannot resume from one.
        long revision = canceled.compactRevision() > 0 ? 0 : canceled.revision();
        send(response(revision, canceled.raftTerm(), canceled.watchId())
                .setCanceled(true)
                .setCompactRevision(canceled.compactRevision())
                .setCancelReason(cancelReason(reason)));
    }

    /** etcd's clients compare auth errors in this form to decide whether to get a new token and watch again. */
    private static String cancelReason(String text) {
        Status denial = Statuses.authFailure(text);
        return denial == null
                ? text
                : "rpc error: code = " + GrpcCodes.label(denial.getCode().value()) + " desc = " + text;
    }

    private static WatchCanceledReplyDecoder canceled(MessageSequence reply) {
        return new WatchCanceledReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
    }

    // ---- messages that the node pushes

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        sequence.wrap(buffer, offset, length).next();
        switch (RequestFrame.templateId(buffer, offset)) {
            case WatchEventsDecoder.TEMPLATE_ID -> onEvents(length, null);
            case WatchProgressReplyDecoder.TEMPLATE_ID -> onProgress(sequence);
            case WatchCanceledReplyDecoder.TEMPLATE_ID -> onCanceled(sequence);
            default -> throw new IllegalStateException("message " + sequence.templateId() + " was pushed");
        }
    }

    @Override
    public void onReply(DirectBuffer head, int offset, int length, SharedBytes tail) {
        sequence.wrap(head, offset, length).next(WatchEventsDecoder.TEMPLATE_ID);
        onEvents(length, tail);
    }

    /** The events are in {@code shared}, or follow in the sequence if that is null. */
    private void onEvents(int length, SharedBytes shared) {
        frame.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        boolean isFragment = frame.fragment() != 0;
        int idCount = frame.watchIdsLength() / Long.BYTES;
        int idsOffset = frame.limit() + WatchEventsDecoder.watchIdsHeaderLength();
        long firstRevision = firstRevision(shared);
        ByteBuf events = shared == null
                ? writer.events(sequence, frame.eventCount(), length)
                : writer.events(shared, frame.eventCount());
        int eventsLength = events.readableBytes();
        int chainCount = 1;
        EventChain chain = new EventChain(null, events);
        for (int i = 0; i < idCount; i++) {
            long watchId = sequence.buffer().getLong(idsOffset + i * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
            Watch watch = watches.get(watchId);
            if (watch == null || watch.isTooLong) {
                continue;
            }
            if (watch.pending != null && firstRevision > watch.pendingRevision) {
                sendEvents(watchId, watch, takePending(watch), watch.pendingRevision);
            }
            if (!chain.follows(watch.pending)) {
                chainCount += i == 0 ? 0 : 1;
                chain.release();
                chain = new EventChain(watch.pending, events);
            }
            drop(watch);
            if (isFragment) {
                keep(watchId, watch, chain);
            } else {
                sendEvents(watchId, watch, chain.retain(), frame.revision());
            }
        }
        chain.release();
        events.release();
        if (isFragment && pendingBytes > 0) {
            Object key = shared == null ? null : List.of(shared.identity(), sink.isJson());
            flow.keep(eventsLength, (long) FRAGMENT_OVERHEAD * chainCount, key);
        }
        flow.settle(pendingBytes);
    }

    /** The revision of the frame's first event, or 0 if it has none. */
    private long firstRevision(SharedBytes shared) {
        if (frame.eventCount() == 0) {
            return 0;
        }
        return shared == null
                ? firstEvent
                        .wrapAndApplyHeader(sequence.buffer(), sequence.position(), header)
                        .modRevision()
                : firstEvent.wrapAndApplyHeader(shared.buffer(), 0, header).modRevision();
    }

    private void keep(long watchId, Watch watch, EventChain events) {
        if (events.length() > node.revisionBytesMax()) {
            node.limits().onReached(Limit.WATCH_REVISION);
            watch.isTooLong = true;
            cancel(watchId);
        } else if (!sink.isOver()) {
            watch.pending = events.retain();
            watch.pendingRevision = frame.revision();
            pendingBytes += events.length();
        }
    }

    /** Removes the watch's buffered fragments. The caller releases them. */
    private EventChain takePending(Watch watch) {
        EventChain events = watch.pending;
        watch.pending = null;
        pendingBytes -= events.length();
        return events;
    }

    private void drop(Watch watch) {
        if (watch.pending != null) {
            takePending(watch).release();
        }
    }

    private void sendEvents(long watchId, Watch watch, EventChain events, long revision) {
        long shownRevision = Math.max(revision, watch.createdRevision);
        flow.send(new EventResponses(writer, events, watch.fragment, watchId, shownRevision, frame.raftTerm()));
    }

    private WatchResponse.Builder response(long revision, long raftTerm, long watchId) {
        return WatchResponse.newBuilder()
                .setHeader(node.reader().header(revision, raftTerm))
                .setWatchId(watchId);
    }

    private void send(WatchResponse.Builder response) {
        flow.send(response.build());
        endIfOver();
    }

    private void endIfOver() {
        if (isSingleWatch && creatingCount == 0 && watches.isEmpty() && flow.isAllSent() && !sink.isOver()) {
            sink.end();
            leave();
        }
    }

    /** A full member may have room later, and another one now. etcd's clients try again only after UNAVAILABLE. */
    private void fail(Status status) {
        boolean isFull = status.getCode() == Status.Code.RESOURCE_EXHAUSTED && !isOverQuota(status);
        sink.fail(isFull ? Status.UNAVAILABLE.withDescription(status.getDescription()) : status);
        leave();
    }

    @Override
    public void onClosed(String reason) {
        fail(Statuses.of(ApiError.STOPPED));
    }
}
