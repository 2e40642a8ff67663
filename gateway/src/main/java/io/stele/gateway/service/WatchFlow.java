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
 * Sends what one stream of watches is told as its caller takes it, and holds the node back meanwhile.
 *
 * <p>Revisions that come in pieces are on the budget of long answers, from the first piece until the caller has taken
 * them. A stream can be at both: one watch's revision leaves, another's is not whole. Then it goes on with the second
 * when the first was taken, as if it had only begun.
 */
final class WatchFlow implements AssemblyBudget.Assembly {
    /** Requests that a caller may send while it is behind, beyond one for each response that it takes. */
    private static final int REQUESTS_AHEAD_MAX = 256;

    private final NodeCalls node;
    private final ResponseSink<WireMessage> answer;
    private final NodeConnection dedicated;
    /** What the caller was not ready for. One frame of the node's may be for thousands of watches. */
    private final ArrayDeque<WireMessage> unsent = new ArrayDeque<>();

    /** While there is a revision in pieces; else null. */
    private AssemblyBudget.Share share;

    private long keptBytes;
    private int requestsAhead;
    private boolean isHeldBack;
    /** While the caller is to take what the share is for; else null. */
    private ScheduledFuture<?> stalling;

    WatchFlow(NodeCalls node, ResponseSink<WireMessage> answer, NodeConnection dedicated) {
        this.node = node;
        this.answer = answer;
        this.dedicated = dedicated;
    }

    boolean isAllSent() {
        return unsent.isEmpty();
    }

    /** A caller that is behind can still cancel and create watches, but cannot pile up responses by asking. */
    boolean takesRequest() {
        return isTaken() || requestsAhead < REQUESTS_AHEAD_MAX;
    }

    void onRequest() {
        requestsAhead += isTaken() ? 0 : 1;
    }

    private void hand(WireMessage message) {
        requestsAhead = Math.max(0, requestsAhead - 1);
        answer.send(message);
    }

    private boolean isTaken() {
        return unsent.isEmpty() && answer.isReady();
    }

    void send(WireMessage message) {
        if (answer.isOver() || isTaken()) {
            hand(message);
        } else {
            unsent.add(message);
            dedicated.pause();
        }
    }

    /** The caller is ready for more. */
    void resume(long pendingBytes) {
        while (!unsent.isEmpty() && answer.isReady()) {
            hand(unsent.poll());
        }
        settle(pendingBytes);
    }

    /** A piece of a revision is kept until that is whole. */
    void keep(long bytes) {
        if (!answer.isOver()) {
            if (share == null) {
                share = node.budget().begin(this);
            }
            keptBytes += bytes;
            share.grow(bytes);
        }
    }

    /** After anything was sent, kept or dropped. {@code pendingBytes}: of revisions that are not whole. */
    void settle(long pendingBytes) {
        if (share != null && !isTaken()) {
            leave();
        } else if (share != null && (stalling != null || pendingBytes == 0)) {
            long rest = Math.min(keptBytes, pendingBytes);
            answer.reservation().end();
            giveBack();
            if (rest > 0) {
                keep(rest);
            }
        }
        updateBackPressure();
    }

    private void leave() {
        if (stalling == null) {
            stalling = node.eventLoop().schedule(share::stall, RangeCall.STALLED_SECONDS, TimeUnit.SECONDS);
            answer.reservation().holdList();
            share.complete();
        }
    }

    private void updateBackPressure() {
        if (isHeldBack || stalling != null || !unsent.isEmpty()) {
            dedicated.pause();
        } else {
            dedicated.unpause();
        }
    }

    private void giveBack() {
        if (stalling != null) {
            stalling.cancel(false);
            stalling = null;
        }
        AssemblyBudget.Share left = share;
        share = null;
        keptBytes = 0;
        isHeldBack = false;
        if (left != null) {
            left.end();
        }
    }

    /** The stream is over. */
    void end() {
        unsent.forEach(WireMessage::close);
        unsent.clear();
        giveBack();
    }

    @Override
    public void pause() {
        isHeldBack = true;
        dedicated.pause();
    }

    @Override
    public void unpause() {
        isHeldBack = false;
        updateBackPressure();
    }

    @Override
    public void giveUp() {
        answer.reservation().closeUnlessRead();
    }
}
