package io.stele.settings;

import io.stele.protocol.HostAndPort;

/**
 * The settings of distributed tracing.
 *
 * @param collector receives OTLP over gRPC. With port -1, its host is an address in another form, such as a URL.
 * @param serviceName the {@code service.name} of the spans
 * @param instanceId their {@code service.instance.id}; empty for none
 * @param samplingRate how many of a million requests without a trace context are traced
 */
public record TracingConfig(HostAndPort collector, String serviceName, String instanceId, int samplingRate) {
    public static final int SAMPLING_RATE_MAX = 1_000_000;
}
