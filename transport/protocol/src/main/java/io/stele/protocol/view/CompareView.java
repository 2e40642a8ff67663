package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;

/** A comparison of a transaction. */
public final class CompareView {
    private final CompareDecoder compare = new CompareDecoder();
    private final BytesView key = new BytesView();
    private final BytesView rangeEnd = new BytesView();
    private final BytesView value = new BytesView();

    public CompareView wrap(MessageSequence message) {
        message.decode(compare);
        key.wrapSkipped(message.buffer(), compare.skipKey(), compare.limit());
        rangeEnd.wrapSkipped(message.buffer(), compare.skipRangeEnd(), compare.limit());
        value.wrapSkipped(message.buffer(), compare.skipValue(), compare.limit());
        return this;
    }

    public long number() {
        return compare.number();
    }

    public CompareTarget target() {
        return compare.target();
    }

    public CompareResult result() {
        return compare.result();
    }

    public BytesView key() {
        return key;
    }

    public BytesView rangeEnd() {
        return rangeEnd;
    }

    public BytesView value() {
        return value;
    }
}
