package io.stele.node.diagnostics;

import io.stele.machine.request.RequestType;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.Stage;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import io.stele.settings.TracingConfig;
import io.stele.transport.server.port.Caller;
import io.stele.transport.tracing.RequestSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Samples requests, and reports the stage times that their envelopes have measured. It exists only if tracing is on.
 *
 * <p>As in etcd, the caller's decision holds, and the sampling rate applies to requests without a trace context. A span
 * gets its ID on arrival, so that a follower can name it to the leader. The caller's {@code tracestate} is copied only
 * to the spans of the member that has received it.
 *
 * <p>A span begins when the member has read the whole request, and ends when it hands the last of the reply to the
 * network. Its stages are always reported in the same order, and a stage that was entered twice has one span with the
 * sum. A lock or an election shows the requests that it is made of.
 */
public final class RequestTraces {
    private final SpanSink sink;
    private final int samplingRate;
    private final SplittableRandom random;

    /** The source of the other threads' generators. Guarded by this. */
    private final SplittableRandom shared;

    /** Span IDs reveal the seed, so it must serve nothing else. */
    public RequestTraces(SpanSink sink, int samplingRate, long seed) {
        this.sink = sink;
        this.samplingRate = samplingRate;
        random = new SplittableRandom(seed);
        shared = random.split();
    }

    SpanSink sink() {
        return sink;
    }

    void onArrival(Envelope request) {
        if (request.origin() == Origin.PEER_PORT || request.caller().isProbe() || request.isOneWay()) {
            return;
        }
        TraceParent parent = request.parentSpan();
        if ((parent != null || request.origin() == Origin.CLIENT) && isSampled(parent, random)) {
            onSampled(request);
        }
    }

    /** Returns a test that samples the reads of one I/O thread. Any thread. */
    synchronized Predicate<Caller> newSampler() {
        SplittableRandom own = shared.split();
        return caller -> isSampled(caller.trace(), own);
    }

    private boolean isSampled(TraceParent parent, SplittableRandom source) {
        return parent == null ? source.nextInt(TracingConfig.SAMPLING_RATE_MAX) < samplingRate : parent.isSampled();
    }

    void onSampled(Envelope request) {
        TraceParent parent = request.parentSpan();
        request.span(
                parent == null
                        ? new TraceParent(nextId(), nextId(), nextId(), true)
                        : new TraceParent(parent.traceIdHigh(), parent.traceIdLow(), nextId(), true));
    }

    void onCompleted(Envelope request, ErrorCode outcome, long nowNs) {
        sink.offer(() -> describe(request, outcome, nowNs));
    }

    private long nextId() {
        long id = random.nextLong();
        return id == 0 ? 1 : id;
    }

    private static RequestSpan describe(Envelope request, ErrorCode outcome, long nowNs) {
        List<RequestSpan.StageTime> stages = new ArrayList<>();
        for (Stage stage : Stage.values()) {
            if (request.stageNs(stage) > 0) {
                stages.add(new RequestSpan.StageTime(RequestText.name(stage), request.stageNs(stage)));
            }
        }
        return new RequestSpan(
                request.span(),
                request.parentSpan(),
                method(request.type()),
                nowNs - request.totalNs(),
                stages,
                outcome,
                RequestText.range(request.buffer(), request.offset(), request.availableLength()),
                request.caller().address(),
                RequestText.length(request));
    }

    /** etcd names a span after its gRPC method. A request type that is not exactly one of those has Stele's name. */
    private static String method(RequestType type) {
        String operation = RequestText.operation(type);
        return switch (operation) {
            case "Put", "Range", "DeleteRange", "Txn", "Compact" -> "etcdserverpb.KV/" + operation;
            case "LeaseGrant", "LeaseRevoke", "LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases" ->
                "etcdserverpb.Lease/" + operation;
            case "Alarm", "Status", "Snapshot", "Defragment", "Downgrade", "MoveLeader" ->
                "etcdserverpb.Maintenance/" + operation;
            case "HashKv" -> "etcdserverpb.Maintenance/HashKV";
            case "MemberList" -> "etcdserverpb.Cluster/MemberList";
            case "Authenticate" -> "etcdserverpb.Auth/Authenticate";
            case "WatchCreate" -> "etcdserverpb.Watch/Watch";
            default -> "stele.Native/" + operation;
        };
    }
}
