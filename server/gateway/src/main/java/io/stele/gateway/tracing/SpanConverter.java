package io.stele.gateway.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.tracing.RequestSpan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Turns each finished request into a server span of the SDK, with a child for each stage. One thread uses it. */
final class SpanConverter {
    /** The codes that OpenTelemetry's conventions for gRPC count as the server's fault. */
    private static final Set<ErrorCode> SERVER_ERRORS = Set.of(
            ErrorCode.UNKNOWN,
            ErrorCode.DEADLINE_EXCEEDED,
            ErrorCode.UNIMPLEMENTED,
            ErrorCode.INTERNAL,
            ErrorCode.UNAVAILABLE,
            ErrorCode.DATA_LOSS);

    private final Ids ids = new Ids();
    private final List<SpanData> ended = new ArrayList<>();
    private final Tracer tracer;

    /** The SDK's batching processor would add a second queue, which could drop single stages of a request. */
    private record Collect(List<SpanData> into) implements SpanProcessor {
        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onStart(Context parent, ReadWriteSpan span) {}

        @Override
        public boolean isEndRequired() {
            return true;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            into.add(span.toSpanData());
        }
    }

    /** The node has chosen a request's IDs, and may have passed them to the leader. Stages get random ones. */
    private static final class Ids implements IdGenerator {
        private TraceParent chosen;

        @Override
        public String generateSpanId() {
            return chosen == null ? IdGenerator.random().generateSpanId() : chosen.spanIdHex();
        }

        @Override
        public String generateTraceId() {
            return chosen.traceIdHex();
        }
    }

    private static final class Headers implements TextMapGetter<Map<String, String>> {
        @Override
        @SuppressWarnings("deprecation") // the interface still requires it
        public Iterable<String> keys(Map<String, String> headers) {
            return headers.keySet();
        }

        @Override
        public String get(Map<String, String> headers, String key) {
            return headers.get(key);
        }
    }

    SpanConverter(Map<String, String> attributes) {
        ResourceBuilder resource = Resource.getDefault().toBuilder();
        attributes.forEach(resource::put);
        tracer = SdkTracerProvider.builder()
                .setResource(resource.build())
                .setIdGenerator(ids)
                .addSpanProcessor(new Collect(ended))
                .setSampler(Sampler.alwaysOn()) // the node has sampled
                .build()
                .get("io.stele");
    }

    List<SpanData> convert(List<RequestSpan> requests) {
        Instant origin = clockOrigin();
        for (RequestSpan request : requests) {
            Instant time = origin.plusNanos(request.startNs());
            Span whole = start(request, time);
            for (RequestSpan.StageTime stage : request.stages()) {
                Span part = tracer.spanBuilder(stage.name())
                        .setParent(Context.root().with(whole))
                        .setStartTimestamp(time)
                        .startSpan();
                time = time.plusNanos(stage.durationNs());
                part.end(time);
            }
            whole.end(time);
        }
        List<SpanData> spans = List.copyOf(ended);
        ended.clear();
        return spans;
    }

    /** When {@link System#nanoTime} was 0. A pause between the two readings makes it seem earlier. */
    private static Instant clockOrigin() {
        return Stream.generate(() -> Instant.now().minusNanos(System.nanoTime()))
                .limit(3)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Span start(RequestSpan request, Instant time) {
        ids.chosen = request.id();
        Span span = tracer.spanBuilder(request.method())
                .setSpanKind(SpanKind.SERVER)
                .setParent(context(request.parent()))
                .setStartTimestamp(time)
                .startSpan();
        ids.chosen = null;

        int slash = request.method().indexOf('/');
        span.setAttribute("rpc.system", "grpc");
        span.setAttribute("rpc.service", request.method().substring(0, slash));
        span.setAttribute("rpc.method", request.method().substring(slash + 1));
        span.setAttribute("rpc.grpc.status_code", request.outcome().value());
        span.setAttribute("stele.request.bytes", request.requestBytes());
        if (!request.key().isEmpty()) {
            span.setAttribute("stele.range", request.key());
        }
        if (!request.client().isEmpty()) {
            span.setAttribute("stele.client", request.client());
        }
        if (SERVER_ERRORS.contains(request.outcome())) {
            span.setStatus(StatusCode.ERROR, GrpcCodes.label(request.outcome().value()));
        }
        return span;
    }

    private static Context context(TraceParent parent) {
        if (parent == null) {
            return Context.root();
        }
        Map<String, String> headers =
                Map.of(TraceParent.HEADER, parent.toString(), TraceParent.STATE_HEADER, parent.state());
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, new Headers());
    }
}
