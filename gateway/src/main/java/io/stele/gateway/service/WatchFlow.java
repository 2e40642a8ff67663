package io.stele.gateway.service;

import io.netty.util.concurrent.ScheduledFuture;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.AssemblyBudget;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Sends one Watch stream's responses as fast as the client reads, and pauses the node meanwhile.
 *
 * <p>Fragmented revisions are charged to the {@link AssemblyBudget} from the first fragment until the client has read
 * them. One watch's revision can be sent while another's is incomplete. The second then continues once the first has
 * been read, with a new share of the budget.
 */
final class WatchFlow implements AssemblyBudget.Assembly {
    /** Requests that a client may send while it is behind, beyond one for each response that it reads. */
    private static final int REQUESTS_AHEAD_MAX = 256;

    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final NodeConnection dedicated;
    /** Responses that the client is not ready for. One frame from the node can serve thousands of watches. */
    private final ArrayDeque<WireMessage> unsent = new ArrayDeque<>();

    /** Null unless a fragmented revision is buffered or being sent. */
    private AssemblyBudget.Share share;

    private long keptBytes;
    private int requestsAhead;
    private boolean isPausedByBudget;
    /** Marks the share as stalled if sending takes too long. Null unless the share is being sent. */
    private ScheduledFuture<?> stallTimer;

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

    private void sendNow(WireMessage message) {
        requestsAhead = Math.max(0, requestsAhead - 1);
        sink.send(message);
    }

    private boolean isClientCaughtUp() {
        return unsent.isEmpty() && sink.isReady();
    }

    void send(WireMessage message) {
        if (sink.isOver() || isClientCaughtUp()) {
            sendNow(message);
        } else {
            unsent.add(message);
            dedicated.pause();
        }
    }

    /** The client is ready for more. */
    void resume(long pendingBytes) {
        while (!unsent.isEmpty() && sink.isReady()) {
            sendNow(unsent.poll());
        }
        settle(pendingBytes);
    }

    /** Charges a fragment that is buffered until its revision is complete. */
    void keep(long bytes) {
        if (!sink.isOver()) {
            if (share == null) {
                share = node.budget().begin(this);
            }
            keptBytes += bytes;
            share.grow(bytes);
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
                keep(rest);
            }
        }
        updateBackPressure();
    }

    private void startSending() {
        if (stallTimer == null) {
            stallTimer = node.eventLoop().schedule(share::stall, RangeCall.STALLED_SECONDS, TimeUnit.SECONDS);
            sink.reservation().holdList();
            share.complete();
        }
    }

    private void updateBackPressure() {
        if (isPausedByBudget || stallTimer != null || !unsent.isEmpty()) {
            dedicated.pause();
        } else {
            dedicated.unpause();
        }
    }

    private void releaseShare() {
        if (stallTimer != null) {
            stallTimer.cancel(false);
            stallTimer = null;
        }
        AssemblyBudget.Share ended = share;
        share = null;
        keptBytes = 0;
        isPausedByBudget = false;
        if (ended != null) {
            ended.end();
        }
    }

    /** The stream has ended. */
    void end() {
        unsent.forEach(WireMessage::close);
        unsent.clear();
        releaseShare();
    }

    @Override
    public void pause() {
        isPausedByBudget = true;
        dedicated.pause();
    }

    @Override
    public void unpause() {
        isPausedByBudget = false;
        updateBackPressure();
    }

    @Override
    public void giveUp() {
        sink.reservation().closeUnlessRead();
    }
}
