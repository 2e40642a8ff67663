package io.stele.spring;

import io.stele.client.KeyValue;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.env.EnumerablePropertySource;

/** The keys under a prefix as properties: {@code PREFIX/a/b} and {@code PREFIX/a.b} both give {@code a.b}. */
final class ConfigSource extends EnumerablePropertySource<String> {
    private volatile Map<String, String> properties = Map.of();

    ConfigSource(String prefix) {
        super(ConfigResolver.SCHEME + prefix, prefix);
    }

    String prefix() {
        return getSource();
    }

    @Override
    public String[] getPropertyNames() {
        return properties.keySet().toArray(String[]::new);
    }

    @Override
    public Object getProperty(String name) {
        return properties.get(name);
    }

    /** Replaces all properties at once, and returns the names of those that changed. */
    Set<String> replace(Collection<KeyValue> pairs) {
        Map<String, String> next = new LinkedHashMap<>();
        for (KeyValue pair : pairs) {
            String name = pair.key().utf8().substring(prefix().length()).replace('/', '.');
            if (!name.isEmpty()) {
                next.put(name, pair.value().utf8());
            }
        }
        Map<String, String> old = properties;
        properties = next;
        Set<String> changed = new TreeSet<>(old.keySet());
        changed.addAll(next.keySet());
        changed.removeIf(name -> Objects.equals(old.get(name), next.get(name)));
        return changed;
    }
}
