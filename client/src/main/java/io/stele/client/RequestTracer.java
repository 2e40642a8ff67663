package io.stele.client;

import org.jspecify.annotations.Nullable;

/**
 * Connects the client to a tracing library. For Micrometer, use {@link io.stele.client.metrics.MicrometerObservations}.
 *
 * <p>A request has one span, however often it is retried. Watches, raw requests and the client's own requests, such as
 * lease renewals, have none. An exception from a tracer is logged, and does not affect the request.
 */
@FunctionalInterface
public interface RequestTracer {
    /** The span of one request. */
    interface Span {
        /** Returns the W3C {@code traceparent} header that names this span to the server, or null. */
        @Nullable
        String traceparent();

        /**
         * Called once, usually on a network thread: it must not block.
         *
         * @param failure null if the request has succeeded
         */
        void end(@Nullable SteleException failure);
    }

    /**
     * Starts a span, on the thread that makes the request. Returns null to leave the request untraced.
     *
     * @param operation the request type, such as {@code Put}, {@code Range} or {@code Txn}
     */
    @Nullable
    Span start(String operation);

    /**
     * Returns a tracer whose spans are children of the calling thread's current span, whichever thread starts them. A
     * call that makes several requests, such as {@link TypedKv#update}, uses it.
     */
    default RequestTracer withCurrentParent() {
        return this;
    }
}
