package io.stele.client.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.stele.client.ClientContext;
import io.stele.client.ClientStatistics;
import io.stele.client.ConnectionState;
import io.stele.protocol.codec.ErrorCode;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Publishes a client's metrics to Micrometer, which the application must provide.
 *
 * <p>The timer {@code stele.client.requests} has the tags {@code operation} and {@code code}. The gauge {@code
 * stele.client.connected} is 1 or 0. The gauges {@code stele.client.leader} and {@code stele.client.cache.stale} count
 * the latches that lead and the caches that are stale, by the tag {@code name}. The other meters are the {@link
 * ClientStatistics}.
 */
public final class MicrometerMetrics {
    private static final Map<String, Function<ClientStatistics, Number>> GAUGES = Map.of(
            "stele.client.inflight.requests", ClientStatistics::requestsInFlight,
            "stele.client.inflight.bytes", ClientStatistics::bytesInFlight,
            "stele.client.queued.requests", ClientStatistics::requestsQueued,
            "stele.client.watch.lag", ClientStatistics::watchLag);

    private record Series(String operation, ErrorCode code) {}

    static { // the client may be on the module path while Micrometer is on the class path
        MicrometerMetrics.class
                .getModule()
                .addReads(ClassLoader.getSystemClassLoader().getUnnamedModule());
    }

    private MicrometerMetrics() {}

    /**
     * Adds the metrics to a context, before connecting, and returns the context.
     *
     * @param tags extra key and value pairs; clients that share a registry need different ones
     */
    public static ClientContext bind(ClientContext context, MeterRegistry registry, String... tags) {
        Tags common = Tags.of(tags);
        AtomicInteger connected = new AtomicInteger();
        Gauge.builder("stele.client.connected", connected::get).tags(common).register(registry);
        AtomicReference<Supplier<ClientStatistics>> source =
                new AtomicReference<>(() -> new ClientStatistics(0, 0, 0, 0, 0));
        context.statisticsReader(source::set);
        GAUGES.forEach((name, value) -> Gauge.builder(
                        name,
                        () -> value.apply(Objects.requireNonNull(source.get()).get()))
                .tags(common)
                .register(registry));
        FunctionCounter.builder(
                        "stele.client.retries",
                        source,
                        current -> Objects.requireNonNull(current.get()).get().retries())
                .tags(common)
                .register(registry);
        Map<Series, Timer> timers = new ConcurrentHashMap<>();
        // MeterRegistry.timer(String, Tags) is missing from the Micrometer of Spring Boot 3.
        Function<Series, Timer> register = series -> Timer.builder("stele.client.requests")
                .tags(common)
                .tag("operation", series.operation)
                .tag("code", series.code.name())
                .register(registry);
        return context.connectionListener(state -> connected.set(state == ConnectionState.CONNECTED ? 1 : 0))
                .recipeListener(new RecipeGauges(registry, common))
                .requestListener(
                        (operation, code, durationNs) -> timers.computeIfAbsent(new Series(operation, code), register)
                                .record(durationNs, TimeUnit.NANOSECONDS));
    }
}
