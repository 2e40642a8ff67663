package io.stele.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application's properties at one moment, from which a bean can be bound as it would have been then. */
final class ConfigSnapshot {
    private final List<PropertySource<?>> sources = new ArrayList<>();
    private final String[] profiles;

    /** Resolves {@code ${random.*}} to its own name, so that such a value does not count as changed. */
    private final ConfigurableEnvironment stable;

    ConfigSnapshot(ConfigurableApplicationContext context) {
        profiles = context.getEnvironment().getActiveProfiles();
        context.getEnvironment().getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(source -> sources.add(frozen(source)));
        context.getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false)
                .values()
                .forEach(configurer -> Stream.ofNullable(configurer
                                .getAppliedPropertySources()
                                .get(PropertySourcesPlaceholderConfigurer.LOCAL_PROPERTIES_PROPERTY_SOURCE_NAME))
                        .forEach(sources::add));
        stable = environment((random, name) -> name);
    }

    private static PropertySource<?> frozen(PropertySource<?> source) {
        boolean isFixed = source instanceof SystemEnvironmentPropertySource
                || (source instanceof OriginTrackedMapPropertySource file && file.isImmutable());
        return source instanceof EnumerablePropertySource<?> enumerable && !isFixed
                ? new OriginTrackedMapPropertySource(source.getName(), copy(enumerable), true)
                : source;
    }

    static Map<String, Object> copy(EnumerablePropertySource<?> source) {
        if (source instanceof ConfigSource imported) {
            return imported.properties();
        }
        Map<String, Object> properties = new LinkedHashMap<>();
        for (String name : source.getPropertyNames()) {
            properties.put(name, source.getProperty(name));
        }
        return properties;
    }

    /** Environments that share {@code drawn} get the same random values. */
    ConfigurableEnvironment environment(Map<String, List<Object>> drawn) {
        Map<String, Integer> counts = new HashMap<>();
        return environment((random, name) -> {
            List<Object> values = drawn.computeIfAbsent(name, first -> new ArrayList<>());
            int index = counts.merge(name, 1, Integer::sum) - 1;
            if (index == values.size()) {
                values.add(random.getProperty(name));
            }
            return values.get(index);
        });
    }

    private ConfigurableEnvironment environment(BiFunction<PropertySource<?>, String, Object> draw) {
        MutablePropertySources copy = new MutablePropertySources();
        for (PropertySource<?> original : sources) {
            copy.addLast(
                    !(original instanceof RandomValuePropertySource)
                            ? original
                            : new PropertySource<Object>(original.getName(), original) {
                                @Override
                                public Object getProperty(String property) {
                                    return property.startsWith("random.") ? draw.apply(original, property) : null;
                                }
                            });
        }
        ConfigurableEnvironment environment = new AbstractEnvironment(copy) {};
        environment.setActiveProfiles(profiles);
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    /** Adds the properties under a prefix, by source and with their placeholders resolved. */
    void addProperties(String prefix, List<String> inputs) {
        ConfigurationPropertyName root = ConfigurationPropertyName.of(prefix);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(stable)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                String sourceName = ((PropertySource<?>) names.getUnderlyingSource()).getName();
                names.stream()
                        .filter(name -> root.equals(name) || root.isAncestorOf(name))
                        .forEach(name -> Stream.ofNullable(names.getConfigurationProperty(name))
                                .forEach(property -> inputs.add(sourceName + " " + spelling(name) + "="
                                        + resolve(String.valueOf(property.getValue())))));
            }
        }
    }

    /** The keys of a map keep their case. */
    private static List<String> spelling(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.ORIGINAL))
                .toList();
    }

    /** Returns the text with its placeholders resolved, or why they cannot be. */
    String resolve(String text) {
        try {
            return stable.resolvePlaceholders(text);
        } catch (IllegalArgumentException e) {
            return text + ": " + e.getMessage();
        }
    }
}
