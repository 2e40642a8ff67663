package io.stele.client.internal.request;

/** When a {@link Request} began, and when it times out. */
public final class Deadline {
    private long startNs;
    private long admittedNs;
    private long atNs;
    private long timeoutNs;
    private boolean isOwn;

    /** The call's own timeout is 0 if the client's applies. */
    void start(long nowNs, long ownTimeoutNs, long clientsTimeoutNs) {
        startNs = nowNs;
        admittedNs = nowNs;
        isOwn = ownTimeoutNs != 0;
        timeoutNs = isOwn ? ownTimeoutNs : clientsTimeoutNs;
        atNs = nowNs + timeoutNs;
    }

    /** The client's timeout does not run while a request waits and others succeed. A call's own timeout does. */
    public void onProgress(long progressNs) {
        if (!isOwn && progressNs + timeoutNs - atNs > 0) {
            atNs = progressNs + timeoutNs;
        }
    }

    /** The request has waited until now for the client's own limits. */
    void onAdmitted(long nowNs) {
        admittedNs = nowNs;
    }

    /** The part of the timeout that the request has waited for the cluster, as for a deduplication session. */
    public long spentNs(long nowNs) {
        return Math.max(0, Math.min(nowNs - admittedNs, timeoutNs - remainingNs(nowNs)));
    }

    long startNs() {
        return startNs;
    }

    public long atNs() {
        return atNs;
    }

    public long timeoutNs() {
        return timeoutNs;
    }

    /** Whether the caller has set the timeout for this call. */
    public boolean isOwn() {
        return isOwn;
    }

    long remainingNs(long nowNs) {
        return atNs - nowNs;
    }
}
