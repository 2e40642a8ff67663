package io.stele.node.diagnostics;

import io.stele.machine.request.Availability;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.RouteRule;
import io.stele.node.platform.Durations;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Stage;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Counts and times the requests of this member's clients, and the entries that it applies. */
final class RequestStats {
    private static final Stage[] STAGES = Stage.values();

    /** etcd's threshold. */
    static final long SLOW_READ_INDEX_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final class OfType {
        private final String name;
        private final long[] outcomes = new long[GrpcCodes.COUNT];
        private final long[] nativeOutcomes = new long[GrpcCodes.COUNT];
        private final Durations succeeded = Durations.ofRequests();
        private final Durations failed = Durations.ofRequests();

        OfType(RequestType type) {
            name = RequestText.operation(type);
        }
    }

    private final Map<RequestType, OfType> types = new EnumMap<>(RequestType.class);
    private final Map<RequestType, Durations> applies = new EnumMap<>(RequestType.class);
    private final Durations[] stages = new Durations[STAGES.length];
    private final StageWindow window = new StageWindow();
    private long readCount;
    private long writeCount;
    private long errorCount;
    private long slowReadIndexCount;

    RequestStats() {
        Arrays.setAll(stages, i -> Durations.ofRequests());
    }

    static boolean isWrite(RequestType type) {
        return type.effect() != Effect.NONE || type.routeRule() == RouteRule.RECONFIGURE;
    }

    void onCompleted(Envelope request, ErrorCode outcome, boolean isNative) {
        OfType stats = types.computeIfAbsent(request.type(), OfType::new);
        stats.outcomes[outcome.value()]++;
        stats.nativeOutcomes[outcome.value()] += isNative ? 1 : 0;
        (outcome == ErrorCode.OK ? stats.succeeded : stats.failed).record(request.totalNs());
        if (request.type().availability().onCorruption() == Availability.OnCorruption.SERVE) {
            return; // status and metrics calls would be the only traffic that an idle member shows
        }
        errorCount += outcome == ErrorCode.OK ? 0 : 1;
        if (isWrite(request.type())) {
            writeCount++;
        } else {
            readCount++;
            slowReadIndexCount += request.stageNs(Stage.REPLICATION) > SLOW_READ_INDEX_NS ? 1 : 0;
        }
        for (Stage stage : STAGES) {
            long ns = request.stageNs(stage);
            if (ns > 0) {
                stages[stage.index()].record(ns);
                window.record(stage, ns);
            }
        }
    }

    /** Empties the histograms of the hits. */
    void takeHits(HitStats hits) {
        takeHits(hits.ranges);
        takeHits(hits.txns);
        slowReadIndexCount += hits.slowReadIndexCount;
        for (int i = 0; i < hits.stages.size(); i++) {
            HitStats.OfStage times = hits.stages.get(i);
            times.durations.moveTo(stages[times.stage.index()]);
            times.window = window.take(times.stage, times.window);
        }
    }

    private void takeHits(HitStats.OfType hits) {
        if (hits.count > 0) {
            OfType stats = types.computeIfAbsent(hits.type, OfType::new);
            stats.outcomes[ErrorCode.OK.value()] += hits.count;
            stats.nativeOutcomes[ErrorCode.OK.value()] += hits.nativeCount;
            hits.durations.moveTo(stats.succeeded);
            readCount += hits.count;
        }
    }

    void onApplied(RequestType type, long ns) {
        applies.computeIfAbsent(type, unused -> Durations.ofRequests()).record(ns);
    }

    StageWindow window() {
        return window;
    }

    long readCount() {
        return readCount;
    }

    long writeCount() {
        return writeCount;
    }

    long errorCount() {
        return errorCount;
    }

    void write(MetricsWriter page) {
        page.counter(
                "etcd_server_slow_read_indexes_total",
                "Reads that waited over 500 ms for the leader.",
                slowReadIndexCount);
        page.family("stele_requests_total", "Client requests of all protocols.", MetricType.COUNTER);
        for (OfType type : types.values()) {
            writeOutcomes(type.outcomes, code -> page.label("result", code).label("type", type.name));
        }
        page.family("grpc_server_handled_total", "Calls completed, successfully or not.", MetricType.COUNTER);
        for (OfType type : types.values()) {
            writeOutcomes(
                    type.nativeOutcomes,
                    code -> page.label("grpc_code", code)
                            .label("grpc_method", type.name)
                            .label("grpc_service", "stele.Native")
                            .label("grpc_type", "unary"));
        }
        page.family("etcd_server_request_duration_seconds", "From arrival to reply.", MetricType.HISTOGRAM);
        types.forEach((type, stats) -> {
            page.label("success", "true").label("type", etcdName(type)).histogram(stats.succeeded);
            page.label("success", "false").label("type", etcdName(type)).histogram(stats.failed);
        });
        page.family("etcd_server_apply_duration_seconds", "Time to apply a log entry.", MetricType.HISTOGRAM);
        applies.forEach((type, durations) -> page.label("op", etcdName(type))
                .label("success", "true") // an entry's result is only computed where its client waits
                .label("version", "v3")
                .histogram(durations));
        page.family("stele_request_stage_duration_seconds", "Time of requests in each stage.", MetricType.HISTOGRAM);
        for (Stage stage : STAGES) {
            page.label("stage", RequestText.name(stage)).histogram(stages[stage.index()]);
        }
    }

    private static String etcdName(RequestType type) {
        return type == RequestType.COMPACT ? "Compaction" : RequestText.operation(type);
    }

    /** Unavailable is written from 0 on, so that a rate shows the first failures too. */
    private static void writeOutcomes(long[] counts, Function<String, MetricsWriter> labelled) {
        boolean isUsed = Arrays.stream(counts).anyMatch(count -> count > 0);
        for (int code = 0; isUsed && code < counts.length; code++) {
            if (counts[code] > 0 || code == ErrorCode.UNAVAILABLE.value()) {
                labelled.apply(GrpcCodes.label(code)).value(counts[code]);
            }
        }
    }
}
