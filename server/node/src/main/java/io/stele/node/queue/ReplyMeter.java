package io.stele.node.queue;

/** Notified of the cost of each reply or part of one. */
@FunctionalInterface
public interface ReplyMeter {
    /** {@code executionNs} and {@code length} are 0 for a request that ends without a reply. */
    void onReply(Envelope request, long executionNs, int length, boolean isLast, long nowNs);
}
