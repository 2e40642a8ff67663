package io.stele.gateway.grpc;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Acknowledges the pings of one connection.
 *
 * <p>A gRPC client sizes its flow control window with pings: it sends one whenever it receives data and has none
 * outstanding. With short responses that doubles the packets, and never grows the window. So acknowledgements are
 * {@link #INTERVAL_NS} apart while the responses between them are far from filling a window.
 */
final class PingAcks {
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Half of HTTP/2's initial window. A client grows its window when one round trip uses two thirds of it. */
    static final int SHORT_BYTES_MAX = 32 * 1024;

    private final EventExecutor executor;
    private final LongConsumer send;
    private long acknowledgedNs;
    private long dataBytes;
    private long payload;

    /** Null unless an acknowledgement is being delayed. */
    private Future<?> timer;

    PingAcks(EventExecutor executor, LongConsumer send) {
        this.executor = executor;
        this.send = send;
        acknowledgedNs = executor.ticker().nanoTime() - INTERVAL_NS;
    }

    void onPing(long newPayload) {
        if (timer != null) {
            acknowledge();
        }
        payload = newPayload;
        long delayNs = acknowledgedNs + INTERVAL_NS - executor.ticker().nanoTime();
        if (delayNs > 0 && dataBytes > 0 && dataBytes <= SHORT_BYTES_MAX) {
            timer = executor.schedule(this::acknowledge, delayNs, TimeUnit.NANOSECONDS);
        } else {
            acknowledge();
        }
    }

    /** Call before writing response data. */
    void onData(int length) {
        if (timer != null && dataBytes + length > SHORT_BYTES_MAX) {
            acknowledge();
        }
        dataBytes += length;
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void acknowledge() {
        cancel();
        acknowledgedNs = executor.ticker().nanoTime();
        dataBytes = 0;
        send.accept(payload);
    }
}
