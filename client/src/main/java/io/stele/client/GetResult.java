package io.stele.client;

import java.util.List;

/**
 * The result of a get.
 *
 * @param count the number of keys in the range that match the selector, if any; ignores the limit and revision bounds
 * @param more whether the limit cut the result short
 */
public record GetResult(Header header, List<KeyValue> pairs, long count, boolean more) implements OpResult {

    /** The first pair, null if there is none. */
    public KeyValue first() {
        return pairs.isEmpty() ? null : pairs.get(0);
    }
}
