package io.stele.client.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.stele.client.RecipeListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** Keeps a gauge for each name while recipes of that name run. It counts those whose condition holds. */
final class RecipeGauges implements RecipeListener {
    private record Series(Condition condition, String name) {}

    private record Counted(Gauge gauge, List<BooleanSupplier> recipes) {}

    private final MeterRegistry registry;
    private final Tags common;
    private final Map<Series, Counted> running = new HashMap<>();

    RecipeGauges(MeterRegistry registry, Tags common) {
        this.registry = registry;
        this.common = common;
    }

    @Override
    public synchronized Runnable onStarted(Condition condition, String name, BooleanSupplier holds) {
        Series series = new Series(condition, name);
        running.computeIfAbsent(series, this::register).recipes.add(holds);
        return () -> onEnded(series, holds);
    }

    private Counted register(Series series) {
        String meter = switch (series.condition) {
            case LEADER -> "stele.client.leader";
            case STALE -> "stele.client.cache.stale";
        };
        List<BooleanSupplier> recipes = new CopyOnWriteArrayList<>();
        Gauge gauge = Gauge.builder(
                        meter,
                        () -> recipes.stream()
                                .filter(BooleanSupplier::getAsBoolean)
                                .count())
                .tags(common)
                .tag("name", series.name)
                .register(registry);
        return new Counted(gauge, recipes);
    }

    private synchronized void onEnded(Series series, BooleanSupplier holds) {
        Counted counted = Objects.requireNonNull(running.get(series));
        counted.recipes.remove(holds);
        if (counted.recipes.isEmpty()) {
            running.remove(series);
            registry.remove(counted.gauge);
        }
    }
}
