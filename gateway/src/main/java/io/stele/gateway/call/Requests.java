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
}
