package io.stele.server.config;

import io.stele.protocol.HostAndPort;
import io.stele.settings.TracingConfig;
import java.net.URI;
import java.net.URISyntaxException;
import picocli.CommandLine.Option;

/** etcd's flags for distributed tracing. */
final class TracingOptions {
    @Flag(topic = HelpTopic.TRACING, scope = FlagClass.CLUSTER)
    @Option(
            names = "--enable-distributed-tracing",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Export the stages of sampled requests as OpenTelemetry spans (default: ${DEFAULT-VALUE}).")
    private boolean isEnabled;

    @Flag(topic = HelpTopic.TRACING, scope = FlagClass.CLUSTER)
    @Option(
            names = "--distributed-tracing-address",
            defaultValue = "localhost:4317",
            paramLabel = "ADDRESS",
            description = "Collector that receives OTLP over gRPC: host:port, unix:///path, or an http or https URL"
                    + " (default: ${DEFAULT-VALUE}).")
    private String address;

    @Flag(topic = HelpTopic.TRACING, scope = FlagClass.CLUSTER)
    @Option(
            names = "--distributed-tracing-service-name",
            defaultValue = "etcd",
            paramLabel = "NAME",
            description = "Service name of the spans, the same on all members (default: ${DEFAULT-VALUE}).")
    private String serviceName;

    @Flag(topic = HelpTopic.TRACING, scope = FlagClass.HOST)
    @Option(
            names = "--distributed-tracing-instance-id",
            defaultValue = "",
            paramLabel = "ID",
            description = "Service instance ID of the spans, unique to this member (default: none).")
    private String instanceId;

    @Flag(topic = HelpTopic.TRACING, scope = FlagClass.CLUSTER)
    @Option(
            names = "--distributed-tracing-sampling-rate",
            defaultValue = "0",
            paramLabel = "N",
            description = "Requests to trace per million that carry no trace context. The others are traced if their"
                    + " caller samples them (default: ${DEFAULT-VALUE}).")
    private int samplingRate;

    /** Null if tracing is off. As in etcd, the other flags are then not checked. */
    TracingConfig toConfig() {
        return isEnabled ? new TracingConfig(collector(), serviceName, instanceId, samplingRate) : null;
    }

    /** Go's gRPC also takes its default scheme, and no host for this machine. The exporter reads other forms. */
    private HostAndPort collector() {
        String authority = address.replaceFirst("^dns:///", "").replaceFirst("^:", "localhost:");
        HostAndPort named;
        try {
            named = authority.matches("[^/@?#]+") ? HostAndPort.of(new URI("//" + authority)) : null;
        } catch (URISyntaxException e) {
            named = null;
        }
        return named == null || named.port() <= 0 ? new HostAndPort(address, -1) : named;
    }
}
