package io.stele.server.node.diagnostics;

import io.stele.server.node.envelope.Envelope;

/** Answers the requests in which a member reports on itself. None of them needs a quorum. */
public final class Reports {
    private final StatusReplies status;
    private final MetricsReplies metrics;

    Reports(StatusReplies status, MetricsReplies metrics) {
        this.status = status;
        this.metrics = metrics;
    }

    public void status(Envelope request, long nowNs) {
        status.send(request);
    }

    public void metrics(Envelope request) {
        metrics.send(request);
    }

    public void defragmented(Envelope request) {
        status.defragmented(request);
    }
}
