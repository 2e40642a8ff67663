package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.Optional;
import java.util.function.Function;

/** A pair in a cache, with the results that reads return for it, so that they allocate nothing. */
final class CachedPair {
    private record Decoded(Object decoder, Optional<?> value) {}

    final Bytes key;
    final Optional<KeyValue> found;

    private volatile Decoded decoded;

    CachedPair(KeyValue pair) {
        key = pair.key();
        found = Optional.of(pair);
    }

    KeyValue pair() {
        return found.orElseThrow();
    }

    /** Keeps the result of the decoder that was used last. Concurrent first readers may each decode. */
    @SuppressWarnings("unchecked") // the same decoder has made the value
    <T> Optional<T> decode(Function<KeyValue, T> decoder) {
        Decoded last = decoded;
        if (last == null || !last.decoder.equals(decoder)) {
            last = new Decoded(decoder, Optional.of(decoder.apply(pair())));
            decoded = last;
        }
        return (Optional<T>) last.value;
    }
}
