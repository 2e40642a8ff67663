package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.stele.transport.client.ConnectionSlot;

/** One connection's requests that have come in part, and whether it is read: see {@link PartialBudget}. */
public final class PartialRequests {
    /** What a piece costs beside its bytes, so that a request in very small ones is not for free. */
    private static final long PIECE_BYTES = 128;

    private final PartialBudget budget;
    private final Channel channel;
    private long held;
    private long arrived;
    private long progressNs;
    private boolean isPaused;
    private boolean isBusy;
    private int checkCount;
    private boolean isSentAway;
    private boolean isOver;

    PartialRequests(PartialBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
    }

    /** Another piece of a request is kept. Returns what it counts for, to be released with the request. */
    public long hold(int length) {
        if (isOver) {
            return 0;
        }
        long counted = length + PIECE_BYTES;
        arrived += length;
        if (held == 0 || arrived >= PartialBudget.PROGRESS_BYTES) {
            arrived = 0;
            progressNs = budget.nowNs();
        }
        held += counted;
        budget.grown(this, counted);
        return counted;
    }

    /** A request is whole, or is kept no more. */
    public void release(long counted) {
        if (!isOver && counted > 0) {
            assert counted <= held;
            held -= counted;
            progressNs = budget.nowNs();
            budget.shrunk(this, counted);
        }
    }

    /** The connection has a request to answer, before which nothing more is read. */
    public void busy() {
        isBusy = true;
        read();
    }

    public boolean isBusy() {
        return isBusy;
    }

    public void idle() {
        isBusy = false;
        read();
    }

    void beginCheck() {
        checkCount++;
        read();
    }

    void endCheck() {
        checkCount--;
        progressNs = budget.nowNs();
        read();
    }

    boolean isUnauthenticated() {
        return ConnectionSlot.isUnauthenticated(channel);
    }

    private void read() {
        channel.config().setAutoRead(!isBusy && !isPaused && checkCount == 0);
    }

    // ---- called by the budget

    void pause() {
        if (!isPaused) {
            isPaused = true;
            read();
        }
    }

    void unpause() {
        if (isPaused) {
            isPaused = false;
            progressNs = budget.nowNs();
            read();
        }
    }

    /** Whether it was read for long and nothing came; while it is not read it cannot show any progress. */
    boolean isStalled(long nowNs) {
        return !isPaused && !isBusy && checkCount == 0 && nowNs - progressNs > PartialBudget.STALL_NS;
    }

    /** Takes no more calls. By gRPC those under way come to their end first: one client may have many large ones. */
    void goAway() {
        if (!isSentAway) {
            isSentAway = true;
            var unused = channel.close();
        }
    }

    /** At once: gRPC would wait until its calls are over, and one whose request never comes whole never is. */
    void close() {
        channel.unsafe().close(channel.voidPromise());
    }

    void end() {
        release(held);
        isOver = true;
    }

    long held() {
        return held;
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }
}
