package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.CodecException;
import io.stele.client.KeyValue;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;

/**
 * The values of a {@link PrefixCache} as objects. Each value is decoded once, in the background or by a read that needs
 * it sooner. All readers share the object, so they must not modify it.
 *
 * <p>If a malformed value is stored, the key keeps its last good one, and the view logs a warning and lists the key in
 * {@link #failures}. A key is left out if the view has seen no good value since the key's creation or a restore.
 */
public final class DecodedCache<T> {
    private final CacheUpdater cache;
    private final DecodedValues values;
    private final Function<KeyValue, ?> decoder;

    DecodedCache(CacheUpdater cache, DecodedValues values, Function<KeyValue, ?> decoder) {
        this.cache = cache;
        this.values = values;
        this.decoder = decoder;
    }

    /** Like {@link PrefixCache#get(Bytes)}. */
    public Optional<T> get(Bytes key) {
        CachedPair shown = cache.find(key);
        CachedPair good = shown == null ? null : values.find(shown, decoder);
        return good == null ? Optional.empty() : good.decoded();
    }

    /** Like {@link #get(Bytes)}, for a UTF-8 key. */
    public Optional<T> get(String key) {
        return get(Bytes.of(key));
    }

    /** Like {@link PrefixCache#snapshot}. */
    public NavigableMap<Bytes, T> snapshot() {
        var unused = cache.withOwnWrites();
        return mapOf(values.current(decoder).good());
    }

    /** Like {@link PrefixCache#peek}. It waits only for the decoding of changed values. */
    public NavigableMap<Bytes, T> peek() {
        cache.requireOpen();
        return mapOf(values.current(decoder).good());
    }

    /** Returns the keys whose stored values cannot be decoded, with the reasons. It waits like {@link #snapshot}. */
    public NavigableMap<Bytes, CodecException> failures() {
        var unused = cache.withOwnWrites();
        return mapOf(values.current(decoder).malformed());
    }

    private static <V> NavigableMap<Bytes, V> mapOf(PairTree tree) {
        return PairMap.of(tree, pair -> pair.<V>decoded().orElseThrow());
    }
}
