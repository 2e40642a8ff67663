package io.stele.machine.index;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.label.InvalidSelectorException;
import io.stele.machine.label.Quoted;
import io.stele.machine.label.Selector;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.SelectorView;

/**
 * A selector and the index that gives its labels a meaning, as a query or a watch requests them; or why the request is
 * refused.
 *
 * @param error null unless the request is refused
 * @param detail the cause of the error
 */
public record Selection(Index index, Selector selector, ApiError error, String detail) {
    /** For a {@code SelectRequest} or a {@code SelectWatchRequest}. */
    public static Selection of(IndexCatalog catalog, MessageSequence request) {
        SelectorView view = new SelectorView().wrap(request);
        KeyRange range = new KeyRange().wrap(view.key(), view.rangeEnd());
        BytesView text = view.selector();
        Selector selector;
        try {
            selector = Selector.parse(text.buffer(), text.offset(), text.length());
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
