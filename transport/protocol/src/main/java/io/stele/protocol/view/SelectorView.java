package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;

/** The key range and label selector of a {@code SelectRequest} or a {@code SelectWatchRequest}. */
public final class SelectorView {
    private final SelectRequestDecoder query = new SelectRequestDecoder();
    private final SelectWatchRequestDecoder watch = new SelectWatchRequestDecoder();
    private final BytesView key = new BytesView();
    private final BytesView rangeEnd = new BytesView();
    private final BytesView selector = new BytesView();

    public SelectorView wrap(MessageSequence message) {
        if (message.templateId() == SelectRequestDecoder.TEMPLATE_ID) {
            message.decode(query);
            key.wrapSkipped(message.buffer(), query.skipKey(), query.limit());
            rangeEnd.wrapSkipped(message.buffer(), query.skipRangeEnd(), query.limit());
            selector.wrapSkipped(message.buffer(), query.skipSelector(), query.limit());
        } else {
            message.decode(watch);
            key.wrapSkipped(message.buffer(), watch.skipKey(), watch.limit());
            rangeEnd.wrapSkipped(message.buffer(), watch.skipRangeEnd(), watch.limit());
            selector.wrapSkipped(message.buffer(), watch.skipSelector(), watch.limit());
        }
        return this;
    }

    public BytesView key() {
        return key;
    }

    public BytesView rangeEnd() {
        return rangeEnd;
    }

    public BytesView selector() {
        return selector;
    }
}
