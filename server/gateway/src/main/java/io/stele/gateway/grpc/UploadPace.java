package io.stele.gateway.grpc;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.stele.transport.client.OverloadPeriod;

/**
 * Measures how fast one connection delivers its writes, and tells which of them would arrive too late.
 *
 * <p>If a client starts more writes than its link or HTTP/2's flow control lets through, it sends their headers at once
 * and queues their bodies. All of them then expire during the upload, and the node never sees that overload. A call
 * that is refused by its headers leaves the client's queue, so the others arrive in time. Headers wait
 * behind all bodies that flow control has let into the socket, so the connection's window has to shrink as well.
 *
 * <p>In an {@linkplain OverloadPeriod overload}, the awaited bodies may take a round trip and a quarter of the timeout.
 */
final class UploadPace {
    private static final int AVERAGED_INTERVALS = 4;

    private final OverloadPeriod period = new OverloadPeriod();
    private int awaitedCount;
    private final long connectedNs;

    /** How long the client took to acknowledge the server's settings; 0 until it has. */
    private long roundTripNs;

    private long intervalBeganNs;
    private long arrivedCount;
    private long readBytes;

    /** The time for one body in the last interval, or in the last few of an overload. */
    private long costNs = Long.MAX_VALUE;

    /** The rate of all bytes in the last interval, also those of refused calls. */
    private double bytesPerNs;

    UploadPace(long nowNs) {
        connectedNs = nowNs;
        intervalBeganNs = nowNs;
    }

    /** The settings are exchanged before bodies queue up, so this measures the round trip alone. */
    void onSettingsAcknowledged(long nowNs) {
        if (roundTripNs == 0) {
            roundTripNs = nowNs - connectedNs;
        }
    }

    void onRead(int length) {
        readBytes += length;
    }

    /** The body of a write has arrived, whether or not it was awaited. */
    void onArrived() {
        arrivedCount++;
    }

    /** Decides on a write whose body has not come with its headers. Unless it is refused, it is awaited from now on. */
    boolean tryAwait(long timeoutNs, long nowNs) {
        endOverloadIfOver(nowNs);
        if (nowNs - intervalBeganNs > (period.isOverloaded() ? period.timeoutNs() : timeoutNs) / 4 + roundTripNs) {
            long sampleNs = Math.max(1, (nowNs - intervalBeganNs) / Math.max(1, arrivedCount));
            costNs = estimate(sampleNs, nowNs);
            bytesPerNs = (double) readBytes / (nowNs - intervalBeganNs);
            intervalBeganNs = nowNs;
            arrivedCount = 0;
            readBytes = 0;
        }
        boolean isExcess = timeoutNs <= period.concernedNsMax() && awaitedCount > arrivedCount;
        long waitNs = (long) ((double) awaitedCount * costNs) - roundTripNs;
        if (isExcess) {
            period.onQueue(waitNs, nowNs);
        }
        if (isExcess && waitNs > period.timeoutNs() / 4 && !period.isTrial(nowNs)) {
            period.onRefused(nowNs);
            return false;
        }
        awaitedCount++;
        return true;
    }

    /**
     * The bodies share the link, so they are complete in waves, and an overload needs the average rate. None is
     * complete for a while after their number has grown, so a slow interval in a trial does not count.
     */
    private long estimate(long sampleNs, long nowNs) {
        if (!period.isOverloaded()) {
            return sampleNs;
        }
        long averageNs = Math.round(AVERAGED_INTERVALS / (1.0 / sampleNs + (AVERAGED_INTERVALS - 1.0) / costNs));
        return period.isTrial(nowNs) ? Math.min(costNs, averageNs) : averageNs;
    }

    /** An awaited body has arrived, or its call has ended. */
    void onWaitEnded() {
        awaitedCount--;
    }

    /**
     * The client has given up an awaited body, {@code spentNs} after its headers came. The client's clock began
     * earlier, so half of the timeout counts as a missed deadline.
     */
    void onAbandoned(long timeoutNs, long spentNs, long nowNs) {
        endOverloadIfOver(nowNs);
        if (spentNs > timeoutNs / 2) {
            period.onMissed(timeoutNs, nowNs);
        }
    }

    /**
     * The window that the connection should have. It must not limit the rate that it is derived from. A client can send
     * at least half a window in each round trip, so one of four round trips lets the rate double.
     */
    int window(long nowNs) {
        endOverloadIfOver(nowNs);
        if (!period.isOverloaded()) {
            return GrpcServer.FLOW_CONTROL_WINDOW;
        }
        double length = bytesPerNs * Math.max((period.timeoutNs() / 4 + roundTripNs) / 2, 4 * roundTripNs);
        return (int) Math.min(GrpcServer.FLOW_CONTROL_WINDOW, Math.max(Http2CodecUtil.DEFAULT_WINDOW_SIZE, length));
    }

    private void endOverloadIfOver(long nowNs) {
        period.endIfQuiet(period.timeoutNs(), nowNs);
    }
}
