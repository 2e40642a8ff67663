package io.stele.node.diagnostics;

import io.stele.machine.request.RequestType;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.Stage;
import io.stele.protocol.codec.ErrorCode;
import io.stele.storage.wal.EntryView;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.metrics.MetricsWriter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.StringJoiner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs requests and entries that exceed --warning-unary-request-duration or --warning-apply-duration. */
final class SlowRequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);
    private static final int RECENT_MAX = 20;

    /** A slow request that was logged. */
    record SlowRequest(
            long endedNs,
            String operation,
            String range,
            int bytes,
            String client,
            String outcome,
            long totalNs,
            Map<Stage, Long> stages) {}

    /** The longest durations that are not slow. */
    record Thresholds(long requestNs, long applyNs) {
        boolean areExceededBy(long totalNs, long executionNs) {
            return totalNs > requestNs || executionNs > applyNs;
        }
    }

    final Thresholds thresholds;
    private final Peers peers;
    private final RateLimit requestLines;
    private final RateLimit failureLines;
    private final RateLimit applyLines;
    private final ArrayDeque<SlowRequest> recent = new ArrayDeque<>();
    private long slowRequestCount;
    private long slowApplyCount;

    SlowRequestLog(Peers peers, NodeConfig config, long nowNs) {
        this.peers = peers;
        thresholds = new Thresholds(
                config.server().warningUnaryRequestDurationNs(), config.server().warningApplyDurationNs());
        requestLines = new RateLimit(1, nowNs);
        failureLines = new RateLimit(1, nowNs);
        applyLines = new RateLimit(1, nowNs);
    }

    /** Failures have a rate limit of their own, so that a timeout is not hidden by requests that were merely slow. */
    void onCompleted(Envelope request, ErrorCode outcome, PeerConnections connections, long nowNs) {
        if (!thresholds.areExceededBy(request.totalNs(), request.stageNs(Stage.DISK) + request.stageNs(Stage.APPLY))) {
            return;
        }
        slowRequestCount++;
        RateLimit limit = outcome == ErrorCode.OK ? requestLines : failureLines;
        if (limit.allows(nowNs)) {
            log(describe(request, outcome, connections, nowNs), limit.suppressed());
        }
    }

    /** An entry that a client of this member waits for is logged as a slow request instead. */
    void onApplied(long logIndex, RequestType type, EntryView entry, boolean isAwaited, long tookNs, long nowNs) {
        if (tookNs <= thresholds.applyNs) {
            return;
        }
        slowApplyCount++;
        if (!isAwaited && applyLines.allows(nowNs)) {
            LOG.warn(
                    "apply request took too long: {} took {}: range={} bytes={} index={}{}",
                    RequestText.operation(type),
                    RequestText.millis(tookNs),
                    RequestText.range(entry.buffer(), entry.offset(), entry.length()),
                    entry.length(),
                    logIndex,
                    applyLines.suppressed());
        }
    }

    /** Newest first. */
    Iterable<SlowRequest> recent() {
        return recent;
    }

    void write(MetricsWriter page) {
        page.counter("etcd_server_slow_apply_total", "Entries that exceeded --warning-apply-duration.", slowApplyCount);
        page.counter("stele_slow_requests_total", "Slow requests, logged or not.", slowRequestCount);
    }

    private SlowRequest describe(Envelope request, ErrorCode outcome, PeerConnections connections, long nowNs) {
        Map<Stage, Long> stages = new EnumMap<>(Stage.class);
        for (Stage stage : Stage.values()) {
            stages.put(stage, request.stageNs(stage));
        }
        String client = request.origin() == Origin.FORWARDED
                ? "via member " + peers.describe(connections.forwardedBy(request.connectionId()))
                : request.caller().toString();
        return new SlowRequest(
                nowNs,
                RequestText.operation(request.type()),
                RequestText.range(request.buffer(), request.offset(), request.availableLength()),
                RequestText.length(request),
                client,
                GrpcCodes.label(outcome.value()),
                request.totalNs(),
                stages);
    }

    private void log(SlowRequest slow, String suppressed) {
        recent.addFirst(slow);
        if (recent.size() > RECENT_MAX) {
            recent.removeLast();
        }
        StringJoiner stages = new StringJoiner(" ");
        slow.stages.forEach((stage, ns) -> stages.add(RequestText.name(stage) + "=" + RequestText.millis(ns)));
        Stage slowest = Collections.max(slow.stages.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        LOG.warn(
                "slow request: {} took {}, mostly in {}: range={} bytes={} client={} result={} {}{}",
                slow.operation,
                RequestText.millis(slow.totalNs),
                RequestText.name(slowest),
                slow.range,
                slow.bytes,
                RequestText.quote(slow.client),
                slow.outcome,
                stages,
                suppressed);
    }
}
