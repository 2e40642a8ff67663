package io.stele.transport.tracing;

import io.stele.protocol.HostAndPort;
import java.util.Map;

/** Found with {@link java.util.ServiceLoader}, and only if tracing is on. The gateway implements it. */
public interface TraceExporterProvider {
    /**
     * Does not connect yet. Throws if the address or a setting cannot be used.
     *
     * @param collector with port -1, its host is an address in another form, such as a URL
     * @param resource the attributes of this process, such as {@code service.name}
     */
    TraceExporter open(HostAndPort collector, Map<String, String> resource);
}
