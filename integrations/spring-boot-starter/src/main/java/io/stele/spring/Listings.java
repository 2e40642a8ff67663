package io.stele.spring;

import io.stele.client.KeyValue;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The keys, by prefix, that one run of Spring Boot's configuration loading is given and has used. Spring Boot creates
 * the {@link ConfigLoader}, and the API for passing it an object differs between versions 3 and 4, so the thread
 * carries this one.
 */
final class Listings {
    private static final ThreadLocal<Listings> CURRENT = new ThreadLocal<>();

    private final Map<String, List<KeyValue>> given;
    private final Map<String, List<KeyValue>> used = new LinkedHashMap<>();
    private final Set<String> warnedKeys;

    /** A post-processor may start another application on this thread. */
    private Listings outer;

    Listings() {
        this(Map.of(), new HashSet<>());
    }

    private Listings(Map<String, List<KeyValue>> given, Set<String> warnedKeys) {
        this.given = given;
        this.warnedKeys = warnedKeys;
    }

    static Listings current() {
        Listings current = CURRENT.get();
        return current == null ? new Listings() : current;
    }

    /** Returns the listings for a later run, in which some prefixes have other keys. */
    Listings with(Map<String, List<KeyValue>> changed) {
        Map<String, List<KeyValue>> next = new LinkedHashMap<>(used);
        next.putAll(changed);
        return new Listings(next, warnedKeys);
    }

    void enter() {
        outer = CURRENT.get();
        CURRENT.set(this);
    }

    void leave() {
        CURRENT.set(outer);
        outer = null;
    }

    List<KeyValue> use(String prefix, Supplier<List<KeyValue>> read) {
        return used.computeIfAbsent(prefix, absent -> given.containsKey(prefix) ? given.get(prefix) : read.get());
    }

    Map<String, List<KeyValue>> used() {
        return used;
    }

    boolean isFirstWarning(String key) {
        return warnedKeys.add(key);
    }
}
