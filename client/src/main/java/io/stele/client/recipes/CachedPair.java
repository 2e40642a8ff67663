package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.Optional;

/** A pair in a cache, with the results that reads return for it, so that they allocate nothing. */
final class CachedPair {
    final Bytes key;
    final Optional<KeyValue> found;

    /** What a decoder has made of the pair. Empty except in the trees of {@link DecodedValues}. */
    private final Optional<?> decoded;

    CachedPair(KeyValue pair) {
        this(pair, Optional.empty());
    }

    CachedPair(KeyValue pair, Optional<?> decoded) {
        key = pair.key();
        found = Optional.of(pair);
        this.decoded = decoded;
    }

    KeyValue pair() {
        return found.orElseThrow();
    }

    @SuppressWarnings("unchecked") // all pairs of a tree have one type, which the tree's owner knows
    <T> Optional<T> decoded() {
        return (Optional<T>) decoded;
    }
}
