package io.stele.client.internal.value;

import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;

/** The values of a {@link DeleteOptions}. */
public record DeleteFields(KeyRange range, Bytes end, boolean previous) {
    public Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
