package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.WatchCancelRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchProgressRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.WatchCanceledReplyEncoder;
import io.stele.protocol.codec.WatchCreatedReplyEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.protocol.codec.WatchProgressReplyEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/** One gRPC stream of watches. It takes a response only after the listeners have had the one before. */
final class WatchStream extends ClientCall.Listener<WatchResponse> {
    static final long NO_WATCH = -1;

    private static final long PUSHED = 0;

    /** What Go puts before the text of a gRPC error. */
    private static final class Watcher {
        private final long watchId;

        /** Null for a liveness check. */
        private final Exchange creation;

        private final WatchCreateRequest request;
        private final WatchRange range;

        /** The range ends that are left to try behind etcd's proxy. Null if the creation was sent as it is. */
        private Iterator<ByteString> ends;

        /** Whether a progress response that was made without this watch may still arrive. */
        private boolean followsProgressRequest;

        private long serverId = NO_WATCH;
        private long createdRevision;

        /** No event up to this revision is outstanding. */
        private long deliveredRevision;

        Watcher(long watchId, Exchange creation, WatchCreateRequest request) {
            this.watchId = watchId;
            this.creation = creation;
            this.request = request;
            range = new WatchRange(request.getKey(), request.getRangeEnd());
        }

        void fail(Failure failure) {
            if (creation != null) {
                creation.fail(failure);
            }
        }

        boolean hasFurtherEnd() {
            return ends != null && ends.hasNext();
        }

        void advance(long revision) {
            deliveredRevision = Math.max(deliveredRevision, revision);
        }
    }

    private final EtcdLink link;
    private final Watches watches;
    private final Caller caller;
    private final ReplyWriter out;

    /** The watches that the client still wants, by its IDs. */
    private final Map<Long, Watcher> wanted = new HashMap<>();

    /** Only the first has been sent: etcd's proxy answers creations in any order, and ignores the client's IDs. */
    private final ArrayDeque<Watcher> creating = new ArrayDeque<>();

    /** By etcd's IDs. */
    private final Map<Long, Watcher> active = new HashMap<>();

    private final StreamLiveness liveness = new StreamLiveness();
    private RacedCall<WatchRequest, WatchResponse> call;
    private long lastRequestedId;
    private long unansweredProgressCount;
    private boolean isOver;

    WatchStream(EtcdLink link, Watches watches, Caller caller) {
        this.link = link;
        this.watches = watches;
        this.caller = caller;
        out = link.replies;
    }

    void create(Exchange exchange, long watchId, WatchCreateRequest request) {
        Watcher watcher = new Watcher(watchId, exchange, request);
        wanted.put(watchId, watcher);
        creating.add(watcher);
        if (call == null) {
            Connection connection = link.connections.current();
            call = new RacedCall<>(() -> connection.newCall(WatchGrpc.getWatchMethod(), () -> {
                liveness.onBytes();
                link.onReceiving(PUSHED);
            }));
            call.start(this, caller.metadata());
            call.request(1);
        }
        if (creating.size() == 1) {
            sendCreation();
        }
    }

    void onTick() {
        liveness.onTick(link.revision());
        if (liveness.isDead()) {
            link.close("the watch stream's member stopped responding");
        } else if (liveness.isUnopened() && link.mayReachOtherMember()) {
            call.addCopy();
        } else if (liveness.needsCheck() && creating.isEmpty()) {
            checkLiveness();
        }
    }

    /**
     * Creates a watch without events on a key that the user may read, to be cancelled at once. That is the only request
     * that every release always answers, and that etcd's proxy passes on to the member that serves its watches.
     */
    private void checkLiveness() {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(active.values().iterator().next().request.getKey())
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .addFilters(WatchCreateRequest.FilterType.NODELETE)
                .build();
        creating.add(new Watcher(NO_WATCH, null, request));
        sendCreation();
    }

    private void sendCreation() {
        Watcher watcher = creating.element();
        watcher.followsProgressRequest = unansweredProgressCount > 0;
        WatchCreateRequest.Builder request = watcher.request.toBuilder().setWatchId(++lastRequestedId);
        if (watches.isBehindProxy()) {
            if (watcher.ends == null) {
                watcher.ends =
                        watcher.range.unsharedEnds(link.random.getAsLong()).iterator();
            }
            request.setRangeEnd(watcher.ends.next());
        }
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    private void sendCancellation(long serverId) {
        call.sendMessage(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(serverId))
                .build());
    }

    void cancel(long watchId) {
        Watcher watcher = wanted.remove(watchId);
        if (watcher != null && watcher.serverId != NO_WATCH) {
            release(watcher);
        }
    }

    void requestProgress() {
        unansweredProgressCount++;
        call.sendMessage(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    /** The revision up to which all created watches have had their events. */
    long deliveredRevision() {
        return active.values().stream()
                .mapToLong(watcher -> watcher.deliveredRevision)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** etcd keeps even a compacted watch until it is cancelled, and answers no progress request meanwhile. */
    private void release(Watcher watcher) {
        wanted.remove(watcher.watchId, watcher);
        if (active.remove(watcher.serverId) != null) {
            sendCancellation(watcher.serverId);
        }
        if (active.isEmpty() && creating.isEmpty()) {
            end();
            call.cancel("no watch is left", null);
        }
    }

    private void end() {
        isOver = true;
        watches.onEnded(caller);
    }

    @Override
    public void onMessage(WatchResponse response) {
        if (!isOver) {
            link.guarded(() -> {
                onResponse(response);
                call.request(1);
            });
        }
    }

    private void onResponse(WatchResponse response) {
        // A refusal that another range end may avoid is not yet the answer to a creation.
        liveness.onResponse(
                response,
                response.getCreated()
                        && response.getCanceled()
                        && !creating.element().hasFurtherEnd()
                        && new Failure(ErrorCode.UNKNOWN, reason(response), true).isDenial());
        ResponseHeader header = watches.onHeader(response.getHeader());
        Watcher watcher = active.get(response.getWatchId());
        if (response.getCreated()) {
            onCreationAnswered(response.toBuilder().setHeader(header).build());
        } else if (response.getWatchId() == NO_WATCH && !response.getCanceled()) {
            onProgress(response.getHeader().getRevision());
        } else if (watcher == null) {
            return; // sent before etcd saw the cancellation
        } else if (response.getCanceled() || response.getCompactRevision() != 0) {
            release(watcher);
            long oldest = response.getCompactRevision();
            pushCanceled(watcher, oldest < 0 ? 1 : oldest, reason(response));
        } else if (response.getEventsCount() > 0) {
            onEvents(watcher, response);
        } else {
            watcher.advance(response.getHeader().getRevision());
            out.begin(new WatchProgressReplyEncoder(), PUSHED, response.getHeader())
                    .watchId(watcher.watchId)
                    .synced((short) 1);
            out.send(true);
        }
    }

    /** etcd gives a watch the requested ID. Its proxy counts from 0, and so shows itself in its first response. */
    private void onCreationAnswered(WatchResponse response) {
        Iterator<ByteString> ends = creating.element().ends;
        if (!response.getCanceled() && ends == null && response.getWatchId() != lastRequestedId) {
            watches.onProxyDetected();
            sendCancellation(response.getWatchId());
            sendCreation();
        } else if (response.getCanceled() && creating.element().hasFurtherEnd()) {
            sendCreation();
        } else {
            Watcher created = creating.remove();
            if (!creating.isEmpty()) {
                sendCreation();
            }
            onCreated(created, response);
        }
    }

    private void onCreated(Watcher watcher, WatchResponse response) {
        if (response.getCanceled()) {
            release(watcher);
            // This is the only refusal for which etcd's proxy gives no reason.
            String text = response.getCancelReason().isEmpty() ? "mvcc: watcher range is empty" : reason(response);
            refuse(watcher, new Failure(ErrorCode.INVALID_ARGUMENT, text, true));
            return;
        }
        long start = watcher.request.getStartRevision();
        watcher.serverId = response.getWatchId();
        watcher.createdRevision = response.getHeader().getRevision();
        watcher.advance(start == 0 ? watcher.createdRevision : start - 1);
        active.put(watcher.serverId, watcher);
        if (!wanted.containsKey(watcher.watchId)) {
            release(watcher);
        }
        if (watcher.creation != null) {
            watcher.creation
                    .reply(new WatchCreatedReplyEncoder(), response.getHeader())
                    .watchId(watcher.watchId);
            watcher.creation.finish();
        }
    }

    /** Older releases say "permission denied" for an expired token too. A read tells the two apart. */
    private void refuse(Watcher watcher, Failure refusal) {
        Exchange creation = watcher.creation;
        if (creation == null
                || !refusal.is(ApiError.PERMISSION_DENIED)
                || caller.token().isEmpty()) {
            watcher.fail(refusal);
            return;
        }
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setCountOnly(true)
                .setSerializable(true)
                .build();
        creation.call(caller, KVGrpc.getRangeMethod(), any, response -> creation.fail(refusal), creation::fail);
    }

    /**
     * A creation's response can overtake a progress response that was made before it. That one's revision cannot be
     * above the creation's, and says nothing about the new watch.
     */
    private void onProgress(long revision) {
        unansweredProgressCount--;
        boolean coversAll = true;
        for (Watcher watcher : active.values()) {
            if (!watcher.followsProgressRequest || revision > watcher.createdRevision) {
                watcher.advance(revision);
            }
            coversAll &= watcher.deliveredRevision >= revision;
        }
        if (coversAll) {
            watches.onProgress(this);
        }
    }

    private void onEvents(Watcher watcher, WatchResponse response) {
        WatchEventsEncoder reply = out.begin(new WatchEventsEncoder(), PUSHED, response.getHeader());
        out.bytes(ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(0, watcher.watchId)));
        int count = 0;
        long last = 0;
        for (Event event : response.getEventsList()) {
            if (watcher.ends != null && !watcher.range.reaches(event.getKv().getKey())) {
                continue;
            }
            last = event.getKv().getModRevision();
            if (last > watcher.deliveredRevision) { // etcd may start a watch before the revision that it reports
                write(event);
                count++;
            }
        }
        if (count > 0) {
            watcher.advance(response.getFragment() ? last - 1 : last);
            reply.revision(last).eventCount(count).fragment((short) (response.getFragment() ? 1 : 0));
            out.send(true);
        }
    }

    private void write(Event event) {
        KeyValue pair = event.getKv();
        out.part(new WatchEventEncoder())
                .createRevision(pair.getCreateRevision())
                .modRevision(pair.getModRevision())
                .version(pair.getVersion())
                .lease(pair.getLease())
                .flags()
                .deleted(event.getType() == Event.EventType.DELETE)
                .previous(event.hasPrevKv());
        out.bytes(pair.getKey()).bytes(pair.getValue());
        if (event.hasPrevKv()) {
            out.pair(event.getPrevKv());
        }
    }

    private void pushCanceled(Watcher watcher, long compactRevision, String reason) {
        out.begin(new WatchCanceledReplyEncoder(), PUSHED, ReplyWriter.NO_HEADER)
                .watchId(watcher.watchId)
                .compactRevision(compactRevision);
        out.text(reason).send(true);
    }

    private static String reason(WatchResponse response) {
        String text = ErrorTexts.etcdCancelText(response.getCancelReason());
        return ErrorTexts.etcdSynonym(text) == ApiError.REQUEST_TOO_LARGE ? ApiError.REQUEST_TOO_LARGE.text() : text;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (!isOver) {
            link.guarded(() -> onFailure(Failure.of(status)));
        }
    }

    /** Unless the error is about the watches, closing the link makes the client resume them on another member. */
    private void onFailure(Failure failure) {
        end();
        if (failure.is(ApiError.REQUEST_TOO_LARGE) && !creating.isEmpty()) {
            creating.element().fail(failure);
        }
        if (failure.isDenial() || failure.is(ApiError.NOT_FOR_LEARNER)) {
            creating.forEach(watcher -> watcher.fail(failure));
            active.values().forEach(watcher -> pushCanceled(watcher, 0, failure.text()));
        } else {
            link.close(failure.text());
        }
    }
}
