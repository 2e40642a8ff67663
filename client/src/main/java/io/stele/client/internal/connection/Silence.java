package io.stele.client.internal.connection;

/** Measures how long the server of one connection has been silent. Only the connection's network thread changes it. */
final class Silence {
    /** A server cannot answer before it has the request, which may cross a link of only 100 KB/s. */
    private static final long UPLOAD_NS_PER_BYTE = 10_000;

    private final long firstLimitNs;
    private long limitNs;

    /** When the server last replied, or when the first of the pending requests was sent. */
    private long heardNs;

    /** Silence is counted only from this time, because no reply could be read while this process was paused. */
    private long awakeNs;

    /** When a ping was last answered. That shows only that the connection works, and not that the member does. */
    private long pongNs;

    private volatile boolean isUnanswered;

    // What the current read from the socket has brought:
    private boolean hasFrame;
    private boolean showsLife;

    Silence(long limitNs, long nowNs) {
        this.limitNs = limitNs;
        firstLimitNs = limitNs;
        awakeNs = nowNs;
        pongNs = nowNs;
    }

    void onFrame(boolean isSignOfLife) {
        hasFrame = true;
        showsLife |= isSignOfLife;
    }

    /** Ends a read from the socket, and returns whether it shows life. Bytes without a whole frame are a long reply. */
    boolean endRead() {
        boolean isAlive = showsLife || !hasFrame;
        showsLife = false;
        hasFrame = false;
        return isAlive;
    }

    void onHeard(long nowNs) {
        heardNs = nowNs;
        if (isUnanswered) {
            isUnanswered = false;
        }
    }

    void onPong(long nowNs) {
        pongNs = nowNs;
        limitNs = firstLimitNs;
        isUnanswered = false;
    }

    boolean isUnanswered() {
        return isUnanswered;
    }

    /** Like {@link #isTooLong}, for a connection that has been pinged behind requests of this length. */
    boolean becomesUnanswered(long nowNs, long requestBytes) {
        boolean isTooLong = durationNs(nowNs) - requestBytes * UPLOAD_NS_PER_BYTE > limitNs;
        limitNs *= isTooLong ? 2 : 1;
        isUnanswered |= isTooLong;
        return isTooLong;
    }

    long heardNs() {
        return heardNs;
    }

    /** A server that stays silent after a pause of this process is still asked once before it is given up. */
    void onResumed(long nowNs) {
        awakeNs = nowNs - limitNs / 2;
    }

    /** Whether it is time to ask the server a question that it answers even while it is busy with a long request. */
    boolean isSuspect(long nowNs) {
        return durationNs(nowNs) > limitNs / 2;
    }

    /** Whether the limit or this patience is exceeded. The limit then doubles, in case there is no other server. */
    boolean isTooLong(long nowNs, long patienceNs) {
        boolean isTooLong = durationNs(nowNs) > Math.min(limitNs, patienceNs);
        limitNs *= isTooLong ? 2 : 1;
        return isTooLong;
    }

    long durationNs(long nowNs) {
        return Math.min(nowNs - heardNs, Math.min(nowNs - awakeNs, nowNs - pongNs));
    }
}
