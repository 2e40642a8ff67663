package io.stele.client;

import java.util.Optional;

/**
 * The result of a put. {@code previous} is null unless it was requested and the key existed.
 *
 * @since 0.1.0
 */
public record PutResult(Header header, KeyValue previous) implements OpResult {
    /**
     * The previous pair, if it was requested and the key existed.
     *
     * @since 0.7.0
     */
    public Optional<KeyValue> findPrevious() {
        return Optional.ofNullable(previous);
    }
}
