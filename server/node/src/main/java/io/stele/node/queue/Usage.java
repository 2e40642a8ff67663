package io.stele.node.queue;

import java.util.concurrent.TimeUnit;

/** Requests, bytes and node time of the current and the previous period. */
public final class Usage {
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(10);

    private long period;
    private long requests;
    private long bytes;
    private long nodeNs;
    private long earlierRequests;
    private long earlierBytes;
    private long earlierNodeNs;

    /** Totals of the recent past; see {@link Accounts#windowNs}. */
    public record Row(String name, long requests, long bytes, long nodeNs) {}

    void add(long currentPeriod, long requestCount, long byteCount, long tookNs) {
        advance(currentPeriod);
        requests += requestCount;
        bytes += byteCount;
        nodeNs += tookNs;
    }

    /** One number for all three, in nanoseconds. */
    long weight(long currentPeriod) {
        advance(currentPeriod);
        return Account.cost(requests + earlierRequests, bytes + earlierBytes, nodeNs + earlierNodeNs);
    }

    Row row(String name, long currentPeriod) {
        advance(currentPeriod);
        return new Row(name, requests + earlierRequests, bytes + earlierBytes, nodeNs + earlierNodeNs);
    }

    long requests() {
        return requests;
    }

    long bytes() {
        return bytes;
    }

    long nodeNs() {
        return nodeNs;
    }

    void clear() {
        period = Long.MIN_VALUE;
    }

    private void advance(long currentPeriod) {
        if (currentPeriod != period) {
            boolean isNext = currentPeriod == period + 1;
            earlierRequests = isNext ? requests : 0;
            earlierBytes = isNext ? bytes : 0;
            earlierNodeNs = isNext ? nodeNs : 0;
            requests = 0;
            bytes = 0;
            nodeNs = 0;
            period = currentPeriod;
        }
    }
}
