package io.stele.spring;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The map behind a property source whose content can be exchanged. Libraries such as jasypt-spring-boot wrap the
 * sources once, at startup. A source that was replaced later would lose its wrapper; one that changes in place keeps
 * it.
 */
final class SourceView extends AbstractMap<String, Object> {
    private static final String SAMPLE = "stele.sample";
    private static final ThreadLocal<Substitute> SUBSTITUTE = new ThreadLocal<>();

    private final BiFunction<PropertySource<?>, String, Object> reader;
    private volatile EnumerablePropertySource<?> content;

    /** During {@link #readThrough}, the view answers for this one name from the other source. */
    private record Substitute(SourceView view, String name, PropertySource<?> other) {}

    SourceView(EnumerablePropertySource<?> content) {
        this(content, PropertySource::getProperty);
    }

    SourceView(EnumerablePropertySource<?> content, BiFunction<PropertySource<?>, String, Object> reader) {
        this.content = content;
        this.reader = reader;
    }

    /** Of the class that Spring Boot uses for files, which libraries test for. */
    PropertySource<?> asSource(String name) {
        return new OriginTrackedMapPropertySource(name, this, false);
    }

    void show(EnumerablePropertySource<?> next) {
        content = next;
    }

    /** Returns what a wrapper of this view makes of a property of another source. */
    Object readThrough(PropertySource<?> wrapper, PropertySource<?> other, String name) {
        Substitute outer = SUBSTITUTE.get();
        SUBSTITUTE.set(new Substitute(this, name, other));
        try {
            return wrapper.getProperty(name);
        } finally {
            SUBSTITUTE.set(outer);
        }
    }

    /** Whether a source reads this view, as opposed to having copied it. */
    boolean isReadBy(PropertySource<?> wrapper) {
        return readThrough(wrapper, new MapPropertySource(SAMPLE, Map.of(SAMPLE, "")), SAMPLE) != null;
    }

    @SuppressWarnings("ReferenceEquality") // maps are equal by content
    private PropertySource<?> substitute(String name) {
        Substitute current = SUBSTITUTE.get();
        return current != null && current.view == this && current.name.equals(name) ? current.other : null;
    }

    @Override
    public Object get(Object key) {
        String name = key.toString();
        PropertySource<?> other = substitute(name);
        if (other != null) {
            return other.getProperty(name);
        }
        PropertySource<?> source = content;
        Object value = source.getProperty(name) == null ? null : reader.apply(source, name);
        return value == null ? null : OriginTrackedValue.of(value, OriginLookup.getOrigin(source, name));
    }

    @Override
    public boolean containsKey(Object key) {
        PropertySource<?> other = substitute(key.toString());
        return (other == null ? content : other).containsProperty(key.toString());
    }

    @Override
    public int size() {
        return content.getPropertyNames().length;
    }

    @Override
    public Set<String> keySet() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(Arrays.asList(content.getPropertyNames())));
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
        Map<String, Object> entries = new LinkedHashMap<>();
        keySet().forEach(name -> entries.put(name, get(name)));
        return Collections.unmodifiableMap(entries).entrySet();
    }
}
