package io.stele.client;

/** When a {@link Request} began, and when it times out. */
final class Deadline {
    private long startNs;
    private long atNs;
    private long timeoutNs;
    private boolean isOwn;

    /** The call's own timeout is 0 if the client's applies. */
    void start(long nowNs, long ownTimeoutNs, long clientsTimeoutNs) {
        startNs = nowNs;
        isOwn = ownTimeoutNs != 0;
        timeoutNs = isOwn ? ownTimeoutNs : clientsTimeoutNs;
        atNs = nowNs + timeoutNs;
    }

    /** The client's timeout does not run while a request waits and others succeed. A call's own timeout does. */
    void onProgress(long progressNs) {
        if (!isOwn && progressNs + timeoutNs - atNs > 0) {
            atNs = progressNs + timeoutNs;
        }
    }

    long startNs() {
        return startNs;
    }

    long atNs() {
        return atNs;
    }

    long timeoutNs() {
        return timeoutNs;
    }

    /** Whether the caller has set the timeout for this call. */
    boolean isOwn() {
        return isOwn;
    }

    long remainingNs(long nowNs) {
        return atNs - nowNs;
    }
}
