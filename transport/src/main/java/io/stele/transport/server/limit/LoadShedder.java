package io.stele.transport.server.limit;

/**
 * The one rule by which a queue refuses requests for overload. It predicts nothing, and acts only on missed deadlines.
 *
 * <p>A request that has run out of time in the queue is a <em>miss</em>. One wave of misses may follow a mere pause. If
 * a request that still had time at that miss runs out of it too, the queue is too long to be worked off. Serving it in
 * order would answer every caller just after it has given up. So the queue <em>sheds</em> the requests that have
 * waited long at that moment, and have less time left than the late one had. Later requests are never affected.
 *
 * <p>A request's timeout is the whole time that its caller waits. One thread owns an instance.
 */
public final class LoadShedder {
    /** Clients round their timeouts, and requests take time to arrive. So this fraction of one tells nothing. */
    public static final int TOLERANCE = 16;

    /** A request that has used less than this fraction of its timeout is never shed, as it may well be in time. */
    private static final int SPARED_FRACTION = 4;

    private boolean hasMissed;
    private long missedNs;
    private long shedNs;

    /** The requests that waited at {@link #shedNs} needed this much time left; 0 until the first shedding. */
    private long neededNs;

    /**
     * A request has left the queue unserved, because its time is up or its caller has given up. The caller's clock
     * began earlier than the member's, so that counts as a miss from half of the timeout on.
     *
     * @return whether the queue sheds now
     */
    public boolean onMissed(long timeoutNs, long remainingNs, long nowNs) {
        if (remainingNs > timeoutNs / 2) {
            return false;
        }
        if (!hasMissed || timeoutNs - remainingNs < nowNs - missedNs) {
            hasMissed = true;
            missedNs = nowNs;
            return false;
        }
        boolean hadTime = nowNs - missedNs + Math.min(0, remainingNs) >= timeoutNs / TOLERANCE;
        if (hadTime) {
            missedNs = nowNs;
            shed(timeoutNs, nowNs);
        }
        return hadTime;
    }

    /** Sheds the waiting requests of callers that are no more patient than this. */
    public void shed(long timeoutNs, long nowNs) {
        if (neededNs == 0 || timeoutNs > neededNs - (nowNs - shedNs)) {
            shedNs = nowNs;
            neededNs = timeoutNs;
        }
    }

    /** Whether the request was shed. It may have waited in a socket or another thread's queue at that moment. */
    public boolean hasShed(long timeoutNs, long remainingNs, long nowNs) {
        long sinceNs = nowNs - shedNs;
        return neededNs != 0
                && timeoutNs - remainingNs - sinceNs > timeoutNs / SPARED_FRACTION
                && remainingNs < neededNs - sinceNs;
    }
}
