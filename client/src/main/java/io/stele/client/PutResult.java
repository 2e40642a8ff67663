package io.stele.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of a put. {@code previous} is null unless it was requested and the key existed. */
public record PutResult(Header header, @Nullable KeyValue previous) implements OpResult {
    /** The previous pair, if it was requested and the key existed. */
    public Optional<KeyValue> findPrevious() {
        return Optional.ofNullable(previous);
    }
}
