package io.stele.client;

import io.stele.client.internal.Scheduler;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import java.util.concurrent.TimeUnit;

/**
 * Spares an overloaded member the writes that it would only refuse, because reading them takes the time that the others
 * need. For a moment after each refusal, the client sends a little more than succeeds, and refuses the rest itself.
 * That holds for writes of keys whose callers are hardly more patient than the refused ones.
 */
final class WriteThrottle {
    private static final long DURATION_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Each write that succeeds earns this many new ones, so the rate can rise again. */
    private static final double EARNED = 1.25;

    private final Scheduler clock;
    private volatile boolean isActive;
    private long refusedNs;
    private long refusedTimeoutNs;
    private double allowedCount;

    WriteThrottle(Scheduler clock) {
        this.clock = clock;
    }

    /** The member has refused this request, which had this much time left. */
    synchronized void onRefused(Request request, long timeoutNs) {
        if (writesKeys(request)) {
            boolean continues = isActive && clock.nanoTime() - refusedNs < DURATION_NS;
            allowedCount = continues ? allowedCount : 0;
            refusedTimeoutNs = Math.max(continues ? refusedTimeoutNs : 0, timeoutNs);
            refusedNs = clock.nanoTime();
            isActive = true;
        }
    }

    void onSucceeded(Request request) {
        if (isActive && writesKeys(request)) {
            synchronized (this) {
                allowedCount += EARNED;
            }
        }
    }

    /** Whether the client has to refuse this new request. */
    boolean refuses(Request request) {
        if (!isActive || !writesKeys(request) || request.numbering.isNumbered()) {
            return false;
        }
        synchronized (this) {
            long nowNs = clock.nanoTime();
            isActive = nowNs - refusedNs < DURATION_NS;
            if (!isActive || request.toldTimeoutNs(nowNs) / 4 * 3 >= refusedTimeoutNs) {
                return false;
            }
            boolean isAllowed = allowedCount >= 1;
            allowedCount -= isAllowed ? 1 : 0;
            return !isAllowed;
        }
    }

    private static boolean writesKeys(Request request) {
        return request.body.isWrite()
                && switch (RequestFrame.templateId(request.body.frame, 0)) {
                    case PutRequestDecoder.TEMPLATE_ID,
                            DeleteRangeRequestDecoder.TEMPLATE_ID,
                            TxnRequestDecoder.TEMPLATE_ID -> true;
                    default -> false;
                };
    }
}
