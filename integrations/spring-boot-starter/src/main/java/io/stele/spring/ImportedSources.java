package io.stele.spring;

import io.stele.client.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Carries the result of a {@link ConfigReload} over to the application's environment. The imports are {@link
 * SourceView}s from the start, so they keep the wrappers that libraries put around them. Any other source that appears
 * or changes is read through the wrappers of an import. The caller runs one update at a time.
 */
final class ImportedSources {
    static final String NAME = "steleImportedSources";

    private static final Log LOG = LogFactory.getLog(ImportedSources.class);

    private final ConfigReload reload;
    private final Map<String, SourceView> views = new LinkedHashMap<>();

    /** The import whose wrappers later sources borrow; null if there is none. */
    private final String lender;

    /** The sources of the last accepted run, the overriding ones first, and the keys that it used. */
    private Map<String, PropertySource<?>> produced;

    private Listings listings;

    /** The names of the properties that were added, changed or removed: in any source, and in the imports. */
    record Change(Set<String> names, Set<String> importedNames) {
        static final Change NONE = new Change(Set.of(), Set.of());
    }

    private record Run(Map<String, PropertySource<?>> sources, Listings listings) {}

    ImportedSources(ConfigurableEnvironment environment, ConfigReload reload, Listings listings) {
        this.reload = reload;
        this.listings = listings;
        produced = byName(environment);
        produced.forEach((name, source) -> {
            if (isImport(source) && source instanceof EnumerablePropertySource<?> content) {
                SourceView view = new SourceView(content); // a post-processor may have replaced the loader's view
                views.put(name, view);
                environment.getPropertySources().replace(name, view.asSource(name));
            }
        });
        lender = views.keySet().stream().findFirst().orElse(null);
    }

    /** For a context whose configuration was loaded without a {@code SpringApplication}. */
    static ImportedSources withoutStartup(ConfigurableEnvironment environment) {
        Listings listings = new Listings();
        ImportedSources sources = new ImportedSources(environment, ConfigReload.ofConfigData(environment), listings);
        sources.views.keySet().stream()
                .filter(name -> !name.contains(ConfigLoader.PART))
                .forEach(name -> listings.use(name.substring(ConfigResolver.SCHEME.length()), List::of));
        return sources;
    }

    static boolean isImport(PropertySource<?> source) {
        return source.getName().startsWith(ConfigResolver.SCHEME);
    }

    /** Returns the keys that the environment shows, by prefix. */
    Map<String, List<KeyValue>> listings() {
        return listings.used();
    }

    /**
     * Loads the configuration with these keys. A prefix whose keys would fail a start keeps its earlier ones.
     *
     * @throws RuntimeException if loading also fails with the earlier keys; nothing changes then
     */
    Change update(ConfigurableApplicationContext context, Map<String, List<KeyValue>> latest) {
        Run run;
        try {
            run = run(context, listings.with(latest));
        } catch (RuntimeException oneIsInvalid) {
            run = runPrefixByPrefix(context, latest);
        }
        Map<String, PropertySource<?>> next = run.sources;
        Change change = new Change(
                changedNames(produced.values(), next.values()), changedNames(imports(produced), imports(next)));
        install(context.getEnvironment().getPropertySources(), next);
        produced = next;
        listings = run.listings;
        return change;
    }

    private Run run(ConfigurableApplicationContext context, Listings with) {
        return new Run(byName(reload.run(context, with)), with);
    }

    private Run runPrefixByPrefix(ConfigurableApplicationContext context, Map<String, List<KeyValue>> latest) {
        Run run = run(context, listings.with(Map.of()));
        for (Map.Entry<String, List<KeyValue>> prefix : latest.entrySet()) {
            try {
                if (!prefix.getValue().equals(listings().get(prefix.getKey()))) {
                    run = run(context, run.listings.with(Map.ofEntries(prefix)));
                }
            } catch (RuntimeException e) {
                LOG.error(ConfigResolver.SCHEME + prefix.getKey() + " keeps its properties: " + e.getMessage());
            }
        }
        return run;
    }

    private static Map<String, PropertySource<?>> byName(ConfigurableEnvironment environment) {
        Map<String, PropertySource<?>> byName = new LinkedHashMap<>();
        environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(source -> byName.put(source.getName(), source));
        return byName;
    }

    private static List<PropertySource<?>> imports(Map<String, PropertySource<?>> sources) {
        return sources.values().stream().filter(ImportedSources::isImport).toList();
    }

    private void install(MutablePropertySources live, Map<String, PropertySource<?>> next) {
        String previous = live.stream()
                .limit(1)
                .filter(ConfigurationPropertySources::isAttachedConfigurationPropertySource)
                .map(PropertySource::getName)
                .findAny()
                .orElse(null);
        for (PropertySource<?> source : next.values()) {
            String name = source.getName();
            if (!produced.containsKey(name)) { // a source that returns is still empty, and others may have passed it
                PropertySource<?> entry =
                        views.containsKey(name) && live.contains(name) ? live.get(name) : adopt(live, source);
                if (previous == null) {
                    live.addFirst(entry);
                } else {
                    live.addAfter(previous, entry);
                }
            }
            if (views.containsKey(name) && source instanceof EnumerablePropertySource<?> content) {
                show(live, name, content);
            } else if (live.contains(name) && produced.containsKey(name) && hasChanged(produced.get(name), source)) {
                live.replace(name, adopt(live, source));
            }
            previous = live.contains(name) ? name : previous;
        }
        for (String name : produced.keySet()) {
            if (!next.containsKey(name) && views.containsKey(name)) {
                show(live, name, new MapPropertySource(name, Map.of())); // keeps its wrappers in case it returns
            } else if (!next.containsKey(name)) {
                live.remove(name);
            }
        }
    }

    private void show(MutablePropertySources live, String name, EnumerablePropertySource<?> content) {
        PropertySource<?> outermost = live.get(name);
        views.get(name).show(content);
        if (outermost == null || views.get(name).isReadBy(outermost)) {
            return;
        }
        if (outermost.getSource() instanceof SourceView other) { // from the application's own ContextRefresher
            other.show(content);
        } else if (hasChanged(produced.get(name), content)) {
            LOG.warn(name + " keeps its properties: it was replaced by a copy, of "
                    + outermost.getClass().getName()
                    + "; let the copy delegate to the original, or make it in an EnvironmentPostProcessor");
        }
    }

    private PropertySource<?> adopt(MutablePropertySources live, PropertySource<?> source) {
        if (lender == null || !(source instanceof EnumerablePropertySource<?> content)) {
            return source;
        }
        SourceView lent = views.get(lender);
        SourceView view = new SourceView(content, (own, name) -> {
            PropertySource<?> wrapper = live.get(lender);
            boolean isWrapped =
                    wrapper != null && !(wrapper instanceof OriginTrackedMapPropertySource) && lent.isReadBy(wrapper);
            return isWrapped ? lent.readThrough(wrapper, own, name) : own.getProperty(name);
        });
        views.put(source.getName(), view);
        return view.asSource(source.getName());
    }

    /** A new source that cannot list its properties may have changed. */
    @SuppressWarnings("ReferenceEquality") // sources are equal by name
    private static boolean hasChanged(PropertySource<?> old, PropertySource<?> next) {
        return next instanceof EnumerablePropertySource<?>
                ? old == null || !changedNames(List.of(old), List.of(next)).isEmpty()
                : next != old && !(next instanceof RandomValuePropertySource);
    }

    private static Set<String> changedNames(Collection<PropertySource<?>> old, Collection<PropertySource<?>> next) {
        Map<String, List<Object>> before = values(old);
        Map<String, List<Object>> after = values(next);
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        return names;
    }

    private static Map<String, List<Object>> values(Collection<PropertySource<?>> sources) {
        Map<String, List<Object>> values = new HashMap<>();
        for (PropertySource<?> source : sources) {
            if (source instanceof EnumerablePropertySource<?> enumerable) {
                for (String name : enumerable.getPropertyNames()) {
                    values.computeIfAbsent(name, first -> new ArrayList<>())
                            .add(BeanInputs.valueOrFailure(() -> source.getProperty(name)));
                }
            }
        }
        return values;
    }
}
