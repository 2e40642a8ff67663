package io.stele.spring;

import io.stele.client.KeyValue;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** The keys of one place as properties: {@code PREFIX/a/b} and {@code PREFIX/a.b} both give {@code a.b}. */
final class ConfigSource extends EnumerablePropertySource<String> {
    private final ConfigLayout.Place place;
    private final ConfigDocuments documents;
    private volatile Map<String, Object> properties = Map.of();

    /** The pairs that were read last, whether or not they were valid. */
    private List<KeyValue> pairs = List.of();

    ConfigSource(ConfigLayout.Place place, ConfigDocuments documents) {
        super(ConfigResolver.SCHEME + place.prefix(), place.prefix());
        this.place = place;
        this.documents = documents;
    }

    static List<ConfigSource> in(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(ConfigSource.class::isInstance)
                .map(ConfigSource.class::cast)
                .toList();
    }

    String prefix() {
        return getSource();
    }

    Map<String, Object> properties() {
        return Collections.unmodifiableMap(properties);
    }

    @Override
    public String[] getPropertyNames() {
        return properties.keySet().toArray(String[]::new);
    }

    @Override
    public boolean containsProperty(String name) {
        return properties.containsKey(name);
    }

    @Override
    public Object getProperty(String name) {
        return properties.get(name);
    }

    /**
     * Replaces all properties at once, and returns the names of those that changed.
     *
     * @throws IllegalArgumentException if a document is invalid; nothing changes then
     */
    Set<String> replace(Collection<KeyValue> listed, Log log) {
        Set<KeyValue> known = new HashSet<>(pairs);
        pairs = List.copyOf(listed);
        if (known.equals(new HashSet<>(pairs))) {
            return Set.of();
        }
        Map<String, KeyValue> byKey = new LinkedHashMap<>();
        pairs.forEach(pair -> byKey.put(pair.key().utf8(), pair));
        Map<String, Object> next = new LinkedHashMap<>();
        place.documents().forEach((key, format) -> {
            if (byKey.containsKey(key)) {
                documents.parse(byKey.remove(key), format).forEach(part -> override(next, part));
            }
        });
        Map<String, Object> single = new LinkedHashMap<>();
        byKey.forEach((key, pair) -> {
            if (key.startsWith(place.folder()) && key.length() > place.folder().length()) {
                String name = key.substring(place.folder().length()).replace('/', '.');
                single.put(name, pair.value().utf8());
                if (!known.contains(pair)) {
                    warnOfDocument(key, name, pair.value().utf8(), log);
                }
            }
        });
        override(next, single);
        Map<String, Object> old = properties;
        properties = next;
        Set<String> changed = new TreeSet<>(old.keySet());
        changed.addAll(next.keySet());
        changed.removeIf(name -> Objects.equals(old.get(name), next.get(name)));
        return changed;
    }

    private static void warnOfDocument(String key, String name, String value, Log log) {
        boolean isFile = !ConfigLayout.extension(key).isEmpty();
        if ((isFile || name.equals("data")) && (value.contains(":") || value.contains("="))) {
            log.warn("the key " + key + " is the single property " + name + "; to read it as a document, "
                    + (isFile ? "import stele:" + key : "set stele.config.format to yaml or properties"));
        }
    }

    /** As between two property sources: any spelling of a name overrides the others, and a list is replaced whole. */
    private static void override(Map<String, Object> properties, Map<String, Object> later) {
        Set<ConfigurationPropertyName> replaced = new HashSet<>();
        later.keySet().forEach(name -> replaced.add(unit(name)));
        properties.keySet().removeIf(name -> replaced.contains(unit(name)));
        properties.putAll(later);
    }

    private static ConfigurationPropertyName unit(String name) {
        return ConfigurationPropertyName.adapt(name.replaceFirst("\\[\\d+].*", ""), '.');
    }
}
