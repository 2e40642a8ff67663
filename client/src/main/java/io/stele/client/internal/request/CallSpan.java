package io.stele.client.internal.request;

import io.stele.client.RequestTracer;
import io.stele.client.SteleException;
import io.stele.protocol.TraceParent;
import org.jspecify.annotations.Nullable;

/**
 * The span of a call. It keeps a failing tracer from failing the call or a network thread.
 *
 * @param parent what the server continues; null if the tracer has named no valid span
 */
record CallSpan(RequestTracer.Span span, @Nullable TraceParent parent) {
    /** Returns null if the call is not traced. */
    static @Nullable CallSpan start(RequestTracer tracer, String operation) {
        RequestTracer.Span span = null;
        TraceParent parent = null;
        try {
            span = tracer.start(operation);
            parent = span == null ? null : TraceParent.parse(span.traceparent());
        } catch (RuntimeException | Error e) {
            report(e);
        }
        return span == null ? null : new CallSpan(span, parent);
    }

    static RequestTracer withCurrentParent(RequestTracer tracer) {
        try {
            return tracer.withCurrentParent();
        } catch (RuntimeException | Error e) {
            report(e);
            return tracer;
        }
    }

    void end(@Nullable SteleException failure) {
        try {
            span.end(failure);
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    private static void report(Throwable cause) {
        System.getLogger(RequestTracer.class.getName())
                .log(System.Logger.Level.WARNING, "the request tracer failed; the request is not affected", cause);
    }
}
