package io.stele.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a get.
 *
 * @param count the number of keys in the range that match the selector, if any; ignores the limit and revision bounds
 * @param more whether the limit cut the result short
 */
public record GetResult(Header header, List<KeyValue> pairs, long count, boolean more) implements OpResult {

    /** The first pair, which for a get of one key is the only one. */
    public Optional<KeyValue> findFirst() {
        return Optional.ofNullable(first());
    }

    /** Like {@link #findFirst}, with null for no pair. */
    public @Nullable KeyValue first() {
        return pairs.isEmpty() ? null : pairs.get(0);
    }
}
