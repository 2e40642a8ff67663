package io.stele.gateway.port;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.transport.server.limit.PartialBudget;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP connection's account in the {@link PartialBudget}. It decides whether the connection is read, and closes one
 * that holds memory and makes no progress, so that no other waits forever.
 */
public final class PartialRequests {
    /** The result of {@link #tryHold} for a request that must be refused. */
    public static final long REFUSED = -1;

    /** The error for a request that there is no memory for. It has had no effect. */
    public static final Status REFUSAL = Status.RESOURCE_EXHAUSTED.withDescription(ApiError.TOO_MANY_REQUESTS.text());

    /** The overhead charged for each piece, so that a request sent in tiny pieces is not free. */
    private static final long PIECE_BYTES = 128;

    /** A client that sends less than this in {@link #STALL_SECONDS} is stalled, so trickling bytes does not help. */
    private static final long PROGRESS_BYTES = 16 * 1024;

    static final int STALL_SECONDS = 30;

    private final PartialBudget budget;
    private final PartialBudget.Holder holder;
    private final Channel channel;
    private final LimitLog limits;
    private long arrived;
    private int stalledSeconds;
    private boolean isBusy;
    private int checkCount;
    private boolean isOver;

    /** Null unless it has held memory within the last second. */
    private Future<?> ticks;

    /** The account ends when the channel closes. */
    public PartialRequests(PartialBudget budget, Channel channel, LimitLog limits) {
        this.budget = budget;
        this.channel = channel;
        this.limits = limits;
        holder = budget.open(channel, this::read);
        var unused = channel.closeFuture().addListener(closed -> {
            release(holder.held());
            isOver = true;
        });
    }

    /**
     * Charges another piece of a request, of this length, for which {@code allocated} more bytes were taken. Returns
     * the charge, to be released with the request, or {@link #REFUSED}.
     */
    public long tryHold(int length, int allocated) {
        if (isOver) {
            return 0;
        }
        long charge = allocated + PIECE_BYTES;
        if (!holder.tryHold(holder.held() + charge)) {
            limits.onReached(Limit.MEMORY);
            return REFUSED;
        }
        arrived += length;
        if (arrived >= PROGRESS_BYTES) {
            onProgress();
        }
        if (ticks == null) {
            ticks = eventLoop().scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
        }
        holder.requestTurn();
        if (holder.awaitsTurn()) {
            read();
        }
        return charge;
    }

    /**
     * Likewise for the short input that belongs to no request yet, such as pipelined requests. It cannot be skipped, so
     * the connection is closed if there is no room for it.
     */
    public long hold(int length) {
        long charge = tryHold(length, length);
        if (charge == REFUSED) {
            close();
        }
        return Math.max(0, charge);
    }

    /** Whether the member's partly received requests take more than their share. */
    public boolean isMemoryShort() {
        return budget.isShort();
    }

    /** Releases the charge of a request that is complete or was dropped. */
    public void release(long charge) {
        if (!isOver && charge > 0) {
            holder.release(charge);
            onProgress();
        }
    }

    private void onProgress() {
        arrived = 0;
        stalledSeconds = 0;
    }

    /** Time in which the server does not read is not counted against the client. */
    private void tick() {
        if (holder.held() == 0) {
            ticks.cancel(false);
            ticks = null;
        } else if (isRead() && ++stalledSeconds > STALL_SECONDS) {
            close();
        } else if (isBusy || !budget.isShort()) {
            holder.endTurn();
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
        read();
    }

    private boolean isRead() {
        return !isBusy && !holder.awaitsTurn() && checkCount == 0;
    }

    private void read() {
        channel.config().setAutoRead(isRead());
    }

    /** Bypasses the pipeline, where gRPC would wait forever for a call whose request never completes. */
    private void close() {
        channel.unsafe().close(channel.voidPromise());
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }
}
