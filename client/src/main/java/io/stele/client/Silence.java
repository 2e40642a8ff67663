package io.stele.client;

/** Measures how long the server of one connection has been silent. Used only by the connection's network thread. */
final class Silence {
    private long limitNs;

    /** When the server last replied, or when the first of the pending requests was sent. */
    private long heardNs;

    /** Silence is counted only from this time, because no reply could be read while this process was paused. */
    private long awakeNs;

    // What the current read from the socket has brought:
    private boolean hasFrame;
    private boolean showsLife;

    Silence(long limitNs, long nowNs) {
        this.limitNs = limitNs;
        awakeNs = nowNs;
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

    private long durationNs(long nowNs) {
        return Math.min(nowNs - heardNs, nowNs - awakeNs);
    }
}
