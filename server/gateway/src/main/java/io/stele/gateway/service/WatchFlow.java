package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.util.concurrent.ScheduledFuture;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.RevisionBudget;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.Limit;
import io.stele.protocol.ReaderTimeouts;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Sends one Watch stream's responses as fast as the client reads, and pauses the node meanwhile.
 *
 * <p>Fragmented revisions are charged to the {@link RevisionBudget} from the first fragment until the client has read
 * them. One watch's revision can be sent while another's is incomplete. The second then continues once the first has
 * been read, with a new share of the budget.
 *
 * <p>Shared events stay charged to the node until the client has read them, because a paused connection keeps its last
 * frame. If the node runs out of that memory, the clients that hold some and read nothing are disconnected.
 */
final class WatchFlow implements RevisionBudget.Assembly {
    /** Requests that a client may send while it is behind, beyond one for each response that it reads. */
    private static final int REQUESTS_AHEAD_MAX = 256;

    /** etcd's clients watch again after UNAVAILABLE. */
    private static final Status NO_MEMORY = Status.UNAVAILABLE.withDescription("stele: " + Limit.MEMORY.description());

    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final NodeConnection dedicated;
    /** Responses that the client is not ready for. One frame from the node can serve thousands of watches. */
    private final ArrayDeque<Responses> unsent = new ArrayDeque<>(1);

    /** Null unless a fragmented revision is buffered or being sent. */
    private RevisionBudget.Share share;

    private long keptBytes;
    private int requestsAhead;
    /** Marks the share as stalled if sending takes too long. Null unless the share is being sent. */
    private ScheduledFuture<?> stallTimer;

    /** Null unless the client has been behind lately. */
    private ScheduledFuture<?> blockingCheck;

    private boolean hasSentSinceCheck;
    private boolean isSending;

    /** One or more consecutive responses. */
    interface Responses {
        /** The caller owns the result. */
        WireMessage next();

        /** Whether the last one has been taken. Called after {@link #next}. */
        boolean isDone();

        void release();
    }

    private record Single(WatchResponse response) implements Responses {
        @Override
        public WireMessage next() {
            return WireMessage.of(response);
        }

        @Override
        public boolean isDone() {
            return true;
        }

        @Override
        public void release() {}
    }

    WatchFlow(NodeCalls node, ResponseSink<WireMessage> sink, NodeConnection dedicated) {
        this.node = node;
        this.sink = sink;
        this.dedicated = dedicated;
    }

    boolean isAllSent() {
        return unsent.isEmpty();
    }

    /** A client that is behind can still cancel and create watches, but cannot pile up responses with requests. */
    boolean takesRequest() {
        return isClientCaughtUp() || requestsAhead < REQUESTS_AHEAD_MAX;
    }

    void onRequest() {
        requestsAhead += isClientCaughtUp() ? 0 : 1;
    }

    private boolean isClientCaughtUp() {
        return unsent.isEmpty() && sink.isReady();
    }

    void send(WatchResponse response) {
        send(new Single(response));
    }

    /** Takes ownership of the responses. */
    void send(Responses responses) {
        if (sink.isOver()) {
            responses.release();
            return;
        }
        unsent.add(responses);
        sendUnsent();
        if (!unsent.isEmpty()) {
            dedicated.pause();
            checkBlockingLater();
        }
    }

    /** The client is ready for more. */
    void resume(long pendingBytes) {
        if (!isSending) {
            sendUnsent();
            settle(pendingBytes);
        }
    }

    private void sendUnsent() {
        isSending = true;
        try {
            while (!unsent.isEmpty() && sink.isReady()) {
                WireMessage message = unsent.peek().next();
                if (unsent.peek().isDone()) {
                    unsent.poll().release();
                }
                requestsAhead = Math.max(0, requestsAhead - 1);
                hasSentSinceCheck = true;
                sink.send(message);
            }
        } finally {
            isSending = false;
        }
    }

    /**
     * Charges a fragment that is buffered until its revision is complete. {@code key} identifies its bytes if other
     * streams may hold them too, and is null otherwise.
     */
    void keep(long bytes, long overhead, Object key) {
        if (sink.isOver()) {
            return;
        }
        if (share == null) {
            share = node.revisions().begin(this, node.eventLoop());
        }
        keptBytes += bytes + overhead;
        if (key == null) {
            share.grow(bytes + overhead);
        } else {
            share.grow(overhead, key, bytes);
        }
        if (node.revisions().isOverdrawn()) {
            node.limits().onReached(Limit.MEMORY);
            sink.abort(NO_MEMORY);
        }
    }

    /** Updates the budget and back pressure after any change. {@code pendingBytes}: the incomplete revisions. */
    void settle(long pendingBytes) {
        if (share != null && !isClientCaughtUp()) {
            startSending();
        } else if (share != null && (stallTimer != null || pendingBytes == 0)) {
            long rest = Math.min(keptBytes, pendingBytes);
            sink.reservation().end();
            releaseShare();
            if (rest > 0) {
                keep(rest, 0, null);
            }
        }
        updateBackPressure();
    }

    private void startSending() {
        if (stallTimer == null) {
            stallTimer = node.eventLoop().schedule(share::stall, ReaderTimeouts.BLOCKING_NS, TimeUnit.NANOSECONDS);
            sink.reservation().holdRevision();
            share.complete();
        }
    }

    private void updateBackPressure() {
        if (stallTimer != null || !isClientCaughtUp() || (share != null && share.mustPause())) {
            dedicated.pause();
            checkBlockingLater();
        } else {
            dedicated.unpause();
        }
    }

    private void checkBlockingLater() {
        if (blockingCheck == null && !sink.isOver() && !isClientCaughtUp()) {
            hasSentSinceCheck = false;
            blockingCheck =
                    node.eventLoop().schedule(this::checkBlocking, ReaderTimeouts.BLOCKING_NS, TimeUnit.NANOSECONDS);
        }
    }

    private void checkBlocking() {
        blockingCheck = null;
        if (!hasSentSinceCheck && !isClientCaughtUp() && dedicated.blocksOthers()) {
            sink.reservation().holdRevision();
            giveUp();
        }
        checkBlockingLater();
    }

    private void releaseShare() {
        if (stallTimer != null) {
            stallTimer.cancel(false);
            stallTimer = null;
        }
        RevisionBudget.Share ended = share;
        share = null;
        keptBytes = 0;
        if (ended != null) {
            ended.end();
        }
    }

    /** The stream has ended. */
    void end() {
        if (blockingCheck != null) {
            blockingCheck.cancel(false);
        }
        unsent.forEach(Responses::release);
        unsent.clear();
        releaseShare();
    }

    @Override
    public void resume() {
        updateBackPressure();
    }

    @Override
    public void giveUp() {
        sink.reservation().closeUnlessRead();
    }
}
