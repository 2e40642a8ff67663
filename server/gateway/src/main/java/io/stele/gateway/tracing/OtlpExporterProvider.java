package io.stele.gateway.tracing;

import io.stele.protocol.HostAndPort;
import io.stele.transport.tracing.TraceExporter;
import io.stele.transport.tracing.TraceExporterProvider;
import java.util.Map;

/** Gives the server its exporter. It is a class of its own so that it loads without the SDK. */
public final class OtlpExporterProvider implements TraceExporterProvider {
    @Override
    public TraceExporter open(HostAndPort collector, Map<String, String> resource) {
        return new OtlpExporter(collector, resource, System.getenv());
    }
}
