package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The values of a {@link PrefixCache} as objects. The first read of a value decodes it, and the cache keeps the object
 * until the key changes. All readers share that object, so they must not modify it. If the decoder throws, so do the
 * reads of that value.
 */
public final class DecodedCache<T> {
    private final CacheFollower cache;
    private final Function<KeyValue, T> decoder;
    private final Function<CachedPair, T> toValue;

    DecodedCache(CacheFollower cache, Function<KeyValue, T> decoder) {
        this.cache = cache;
        this.decoder = Objects.requireNonNull(decoder);
        toValue = pair -> pair.decode(decoder).orElseThrow();
    }

    /** Like {@link PrefixCache#get(Bytes)}. */
    public Optional<T> get(Bytes key) {
        CachedPair pair = cache.find(key);
        return pair == null ? Optional.empty() : pair.decode(decoder);
    }

    /** Like {@link #get(Bytes)}, for a UTF-8 key. */
    public Optional<T> get(String key) {
        return get(Bytes.of(key));
    }

    /** Like {@link PrefixCache#snapshot}. */
    public NavigableMap<Bytes, T> snapshot() {
        return PairMap.of(cache.withOwnWrites().tree(), toValue);
    }

    /** Like {@link PrefixCache#peek}. */
    public NavigableMap<Bytes, T> peek() {
        return PairMap.of(cache.shown().tree(), toValue);
    }
}
