package io.stele.client;

import io.stele.client.internal.value.DeleteFields;
import io.stele.client.internal.value.KeyRange;

/** Options of a delete. Immutable: each {@code with} method returns a modified copy. */
public final class DeleteOptions {
    public static final DeleteOptions DEFAULT = new DeleteOptions(KeyRange.ONE, Bytes.EMPTY, false);

    final DeleteFields fields;

    private DeleteOptions(KeyRange range, Bytes end, boolean previous) {
        fields = new DeleteFields(range, end, previous);
    }

    /** Selects all keys that start with the given key. */
    public DeleteOptions withPrefix() {
        return new DeleteOptions(KeyRange.PREFIX, Bytes.EMPTY, fields.previous());
    }

    /** Selects the given key and all greater keys. */
    public DeleteOptions withFromKey() {
        return new DeleteOptions(KeyRange.FROM, Bytes.EMPTY, fields.previous());
    }

    /** Like {@link #withRange(Bytes)}, for a UTF-8 key. */
    public DeleteOptions withRange(String rangeEnd) {
        return withRange(Bytes.of(rangeEnd));
    }

    /** Selects the keys from the given key up to, but excluding, {@code rangeEnd}. */
    public DeleteOptions withRange(Bytes rangeEnd) {
        return new DeleteOptions(KeyRange.UNTIL, rangeEnd, fields.previous());
    }

    /** Returns the deleted pairs in the result. */
    public DeleteOptions withPrevious() {
        return new DeleteOptions(fields.range(), fields.end(), true);
    }
}
