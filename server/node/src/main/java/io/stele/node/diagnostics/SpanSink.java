package io.stele.node.diagnostics;

import io.stele.transport.tracing.RequestSpan;
import java.util.function.Supplier;

/** Takes the sampled requests from the node thread. */
public interface SpanSink {
    /** Never blocks. If there is no capacity, it drops the request without calling the supplier. */
    void offer(Supplier<RequestSpan> request);

    /** The requests that the collector has taken. */
    long exportedCount();

    /** The requests that found no capacity, or that the collector did not take. */
    long droppedCount();
}
