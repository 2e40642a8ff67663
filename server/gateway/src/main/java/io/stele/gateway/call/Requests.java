package io.stele.gateway.call;

/** Receives the request messages of one call, in order. */
public interface Requests<Q> {
    void onRequest(Q request);

    /** The client has half-closed the call. */
    void onEnd();

    /** Whether the call accepts another request now. {@code isCallerReady}: the client has read most responses. */
    default boolean takesMore(boolean isCallerReady) {
        return isCallerReady;
    }

    /**
     * Whether a request's byte strings may point into the connection's receive buffer. That buffer is reused when
     * {@link #onRequest} returns, so no part of the request may then be left in a field, a callback or an error. A
     * wrapper that delays requests must not pass this on.
     */
    default boolean borrowsRequests() {
        return false;
    }
}
