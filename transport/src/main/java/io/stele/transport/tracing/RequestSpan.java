package io.stele.transport.tracing;

import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;

/**
 * A finished request that was sampled. It holds no value and no credential.
 *
 * @param id the request's own span
 * @param parent the caller's span; null if the trace begins here
 * @param method the gRPC method, such as {@code etcdserverpb.KV/Put}
 * @param startNs the arrival, by {@link System#nanoTime}
 * @param stages the stages that took time, in order; their sum is the request's duration
 * @param key the request's first key or range, quoted and shortened; empty if it has none
 * @param client the client's address; empty if a follower has forwarded the request
 * @param requestBytes the request's length; 0 if that must not be shown
 */
public record RequestSpan(
        TraceParent id,
        TraceParent parent,
        String method,
        long startNs,
        List<StageTime> stages,
        ErrorCode outcome,
        String key,
        String client,
        int requestBytes) {
    /** The whole time that the request has spent in one stage. */
    public record StageTime(String name, long durationNs) {}
}
