package io.stele.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code stele.discovery.*} properties.
 *
 * @param enabled Whether Spring Cloud finds and registers services in Stele.
 * @param prefix Prefix of the keys, each of which is PREFIX + SERVICE/INSTANCE.
 * @param register Whether this application registers itself.
 * @param followReadiness Whether this application is deregistered when its readiness state changes to refuse traffic.
 * @param awaitReadiness Whether it waits with its registration until it is first ready, after its runners.
 * @param serviceName Name of this application's service. By default, spring.application.name.
 * @param instanceId Name of this instance, unique within the service. By default, HOST:PORT.
 * @param host Host at which other applications reach this one. By default, server.address or the machine's address.
 * @param port Port at which other applications reach this one. By default, the web server's.
 * @param secure Whether other applications use HTTPS. By default, whether the web server does.
 * @param metadata Entries to publish with this instance, such as zone or weight.
 * @param ttl Time after which the instance of a dead process disappears, in whole seconds.
 */
@ConfigurationProperties("stele.discovery")
record DiscoveryProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("services/") String prefix,
        @DefaultValue("true") boolean register,
        @DefaultValue("true") boolean followReadiness,
        @DefaultValue("false") boolean awaitReadiness,
        String serviceName,
        String instanceId,
        String host,
        Integer port,
        Boolean secure,
        @DefaultValue Map<String, String> metadata,

        @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
        Duration ttl) {

    DiscoveryProperties {
        prefix = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }
}
