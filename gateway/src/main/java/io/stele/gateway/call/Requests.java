package io.stele.gateway.call;

/** What a caller sends, one message after the other. */
public interface Requests<Q> {
    void onRequest(Q request);

    /** The caller sends no more. */
    void onEnd();

    /** Whether another one may come now. {@code isCallerReady}: whether the caller has taken most of its answers. */
    default boolean takesMore(boolean isCallerReady) {
        return isCallerReady;
    }
}
