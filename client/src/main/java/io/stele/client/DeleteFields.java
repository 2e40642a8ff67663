package io.stele.client;

/** The values of a {@link DeleteOptions}. */
record DeleteFields(KeyRange range, Bytes end, boolean previous) {
    Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
