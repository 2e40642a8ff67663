package io.stele.client;

import io.stele.protocol.codec.ErrorCode;

/**
 * Observes finished requests, for metrics. Called in turn with the stages of futures, so it should not block.
 *
 * <p>A listener that falls behind by a third of {@link ClientContext#memoryMax} misses requests, with a warning.
 */
@FunctionalInterface
public interface RequestListener {
    /**
     * Reports one request, however often it was retried. Raw requests and watches are not reported.
     *
     * @param operation the request type, such as {@code Put}, {@code Range} or {@code Txn}
     * @param code {@code OK}, or the error
     * @param durationNs time from the call to the outcome, retries included
     */
    void onRequest(String operation, ErrorCode code, long durationNs);
}
