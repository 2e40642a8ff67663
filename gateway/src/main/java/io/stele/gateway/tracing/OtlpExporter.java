package io.stele.gateway.tracing;

import io.netty.util.NetUtil;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.common.export.MemoryMode;
import io.stele.transport.HostAndPort;
import io.stele.transport.tracing.RequestSpan;
import io.stele.transport.tracing.TraceExporter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Sends spans as etcd does: OTLP over gRPC, in plaintext. The SDK logs failures, at a limited rate. */
final class OtlpExporter implements TraceExporter {
    private static final long TIMEOUT_SECONDS = 10;

    private final SpanConverter converter;
    private final OtlpGrpcSpanExporter exporter;

    OtlpExporter(HostAndPort collector, Map<String, String> resource) {
        converter = new SpanConverter(resource);
        exporter = OtlpGrpcSpanExporter.builder()
                .setEndpoint("http://" + NetUtil.toSocketAddressString(collector.host(), collector.port()))
                .setTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .setMemoryMode(MemoryMode.IMMUTABLE_DATA) // an idle member keeps no buffers
                .build();
    }

    @Override
    public boolean export(List<RequestSpan> requests) {
        return exporter.export(converter.convert(requests))
                .join(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .isSuccess();
    }

    @Override
    public void close() {
        exporter.shutdown();
    }
}
