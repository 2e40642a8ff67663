package io.stele.machine.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.label.InvalidSelectorException;
import io.stele.machine.label.Quoted;
import io.stele.machine.label.Selector;
import io.stele.transport.ApiError;
import org.agrona.DirectBuffer;

/**
 * A selector and the index that gives its labels a meaning, as a query or a watch requests them; or why the request is
 * refused.
 *
 * @param error null unless the request is refused
 * @param detail the cause of the error
 */
public record Selection(Index index, Selector selector, ApiError error, String detail) {
    /** For a message whose variable parts, beginning at {@code offset}, are key, range end and selector. */
    public static Selection of(IndexCatalog catalog, DirectBuffer request, int offset) {
        KeyRange range = new KeyRange().wrapParts(request, offset);
        int lengthAt = range.endOffset() + range.endLength();
        Selector selector;
        try {
            selector = Selector.parse(request, lengthAt + Integer.BYTES, request.getInt(lengthAt, LITTLE_ENDIAN));
        } catch (InvalidSelectorException e) {
            return new Selection(null, null, ApiError.SELECTOR_INVALID, e.getMessage());
        }
        Index index = catalog.covering(range);
        return index != null
                ? new Selection(index, selector, null, null)
                : new Selection(null, null, ApiError.RANGE_NOT_INDEXED, describe(range));
    }

    private static String describe(KeyRange range) {
        String text = Quoted.of(range.buffer(), range.keyOffset(), range.keyLength());
        if (range.isUnbounded()) {
            text += " to the last key";
        } else if (!range.isSingleKey()) {
            text += " to " + Quoted.of(range.buffer(), range.endOffset(), range.endLength());
        }
        return text + "; create an index whose prefix contains all of it";
    }
}
