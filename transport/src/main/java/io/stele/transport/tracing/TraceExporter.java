package io.stele.transport.tracing;

import java.util.List;

/** Sends spans to a collector. One thread uses it. */
public interface TraceExporter extends AutoCloseable {
    /** Blocks for a bounded time, or until an interrupt. Returns whether the collector took the spans. */
    boolean export(List<RequestSpan> requests);

    @Override
    void close();
}
