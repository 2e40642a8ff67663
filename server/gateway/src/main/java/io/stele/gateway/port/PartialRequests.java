package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.stele.transport.client.AcceptedSocket;

/** One connection's account in the {@link PartialBudget}. It also decides whether the connection is read. */
public final class PartialRequests {
    /** The overhead charged for each piece, so that a request sent in tiny pieces is not free. */
    private static final long PIECE_BYTES = 128;

    private final PartialBudget budget;
    private final Channel channel;
    private long held;
    private long arrived;
    private long progressNs;
    private boolean isPaused;
    private boolean isBusy;
    private int checkCount;
    private boolean isGoingAway;
    private boolean isOver;

    PartialRequests(PartialBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
    }

    /** Charges another piece of a request. Returns the charge, to be released with the request. */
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

    /** Releases the charge of a request that is complete or was dropped. */
    public void release(long counted) {
        if (!isOver && counted > 0) {
            assert counted <= held;
            held -= counted;
            progressNs = budget.nowNs();
            budget.shrunk(this, counted);
        }
    }

    /** Stops reading until the current request has been answered. */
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
        return AcceptedSocket.isUnauthenticated(channel);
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

    /** Whether the client has sent too little for too long. Time in which the server does not read is not counted. */
    boolean isStalled(long nowNs) {
        return !isPaused && !isBusy && checkCount == 0 && nowNs - progressNs > PartialBudget.STALL_NS;
    }

    /**
     * Shuts the connection down gracefully: gRPC lets open calls finish, of which a client may have many large ones.
     */
    void goAway() {
        if (!isGoingAway) {
            isGoingAway = true;
            var unused = channel.close();
        }
    }

    /** Bypasses the pipeline, where gRPC would wait forever for a call whose request never completes. */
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
