package io.stele.transport.client;

/**
 * Whether a queue is overloaded, and for which callers. A missed deadline begins an overload for the callers that are
 * no more patient than that one. The queue's owner then keeps it short by refusals, and the overload ends when it has
 * needed none for a while.
 *
 * <p>A loader that replaces each refused request with a new one would keep that going, although all of its requests
 * could be in time. So now and then the owner makes a <em>trial</em>, in which the queue may grow to three quarters of
 * the timeout. A queue that grows beyond that ends the trial, before a request is late.
 *
 * <p>One thread owns an instance.
 */
public final class OverloadPeriod {
    /** Clients round their timeouts, and requests take time to get here. So this fraction of one tells nothing. */
    public static final int TOLERANCE = 16;

    /** The first trial follows this many timeouts after the last miss, because the cause is often a short pause. */
    private static final int TIMEOUTS_BEFORE_FIRST_TRIAL = 2;

    /** Each further one follows this many timeouts after the last miss or trial. */
    private static final int TIMEOUTS_BEFORE_TRIAL = 16;

    private long timeoutNs;
    private long confirmedNs;
    private long refusedNs;
    private boolean hasFailedTrial;

    public boolean isOverloaded() {
        return timeoutNs != 0;
    }

    /** The longest timeout that was missed in this overload; 0 without one. */
    public long timeoutNs() {
        return timeoutNs;
    }

    /** The longest timeout of the callers that may be refused; 0 without an overload. */
    public long concernedNsMax() {
        return timeoutNs + timeoutNs / (TOLERANCE - 1);
    }

    /** A caller with this timeout has missed its deadline. A much less patient one says nothing about the others. */
    public void onMissed(long callerTimeoutNs, long nowNs) {
        if (callerTimeoutNs > timeoutNs / 2) {
            hasFailedTrial |= isTrial(nowNs);
            timeoutNs = Math.max(timeoutNs, callerTimeoutNs);
            confirmedNs = nowNs;
            refusedNs = nowNs;
        }
    }

    public void onRefused(long nowNs) {
        refusedNs = nowNs;
    }

    /** Ends the overload if nothing was refused for this long. */
    public void endIfQuiet(long quietNs, long nowNs) {
        if (nowNs - refusedNs >= quietNs) {
            timeoutNs = 0;
            hasFailedTrial = false;
        }
    }

    /** A new request would have to wait this long. */
    public void onQueue(long waitNs, long nowNs) {
        if (isTrial(nowNs) && waitNs > timeoutNs / 4 * 3) {
            hasFailedTrial = true;
            confirmedNs = nowNs;
        }
    }

    /** Whether the owner has to accept the requests that can be in time, without a margin. */
    public boolean isTrial(long nowNs) {
        int timeouts = hasFailedTrial ? TIMEOUTS_BEFORE_TRIAL : TIMEOUTS_BEFORE_FIRST_TRIAL;
        return isOverloaded() && (nowNs - confirmedNs) / timeouts >= timeoutNs;
    }
}
