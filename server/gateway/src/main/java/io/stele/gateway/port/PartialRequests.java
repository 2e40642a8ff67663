package io.stele.gateway.port;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.stele.protocol.ApiError;
import io.stele.transport.client.AcceptedSocket;

/** One connection's account in the {@link PartialBudget}. It also decides whether the connection is read. */
public final class PartialRequests {
    /** The result of {@link #tryHold} for a request that must be refused. */
    public static final long REFUSED = -1;

    /** The error for a request that there is no memory for. It has had no effect. */
    public static final Status REFUSAL = Status.RESOURCE_EXHAUSTED.withDescription(ApiError.TOO_MANY_REQUESTS.text());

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
    private boolean isOver;

    PartialRequests(PartialBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
    }

    /**
     * Charges another piece of a request, of this length, for which {@code allocated} more bytes were taken. Returns
     * the charge, to be released with the request, or {@link #REFUSED}.
     */
    public long tryHold(int length, int allocated) {
        long counted = allocated + PIECE_BYTES;
        return isOver || budget.admits(held, counted) ? charge(length, counted) : REFUSED;
    }

    /**
     * Likewise for the short input that belongs to no request yet, such as pipelined requests. It cannot be skipped, so
     * the connection is closed if all memory is used up.
     */
    public long hold(int length) {
        long counted = length + PIECE_BYTES;
        if (!isOver && !budget.hasRoomFor(counted)) {
            close();
        }
        return charge(length, counted);
    }

    /** Whether the member's partly received requests take more than their share. */
    public boolean isMemoryShort() {
        return budget.isShort();
    }

    private long charge(int length, long counted) {
        if (isOver) {
            return 0;
        }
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
