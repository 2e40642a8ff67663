package io.stele.server.node.envelope;

/** Is told what each reply, or part of one, has cost. */
@FunctionalInterface
public interface ReplyMeter {
    /** {@code executionNs} and {@code length} are 0 for a request that ends without a reply. */
    void onReply(Envelope request, long executionNs, int length, boolean isLast, long nowNs);
}
