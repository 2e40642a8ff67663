package io.stele.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a get.
 *
 * @param count the number of keys in the range that match the selector, if any; ignores the limit and revision bounds
 * @param more whether the limit cut the result short
 * @since 0.1.0
 */
public record GetResult(Header header, List<KeyValue> pairs, long count, boolean more) implements OpResult {

    /**
     * The first pair, which for a get of one key is the only one.
     *
     * @since 0.7.0
     */
    public Optional<KeyValue> findFirst() {
        return Optional.ofNullable(first());
    }

    /** Like {@link #findFirst}, with null for no pair. */
    public KeyValue first() {
        return pairs.isEmpty() ? null : pairs.get(0);
    }
}
