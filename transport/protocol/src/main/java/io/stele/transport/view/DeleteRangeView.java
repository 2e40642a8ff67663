package io.stele.transport.view;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.DeleteRangeFlagsDecoder;
import io.stele.transport.codec.DeleteRangeRequestDecoder;

/** A {@code DeleteRangeRequest}, alone or in a transaction. */
public final class DeleteRangeView {
    private final DeleteRangeRequestDecoder delete = new DeleteRangeRequestDecoder();
    private final BytesView key = new BytesView();
    private final BytesView rangeEnd = new BytesView();

    public DeleteRangeView wrap(MessageSequence message) {
        message.decode(delete);
        key.wrapSkipped(message.buffer(), delete.skipKey(), delete.limit());
        rangeEnd.wrapSkipped(message.buffer(), delete.skipRangeEnd(), delete.limit());
        return this;
    }

    public long correlationId() {
        return delete.correlationId();
    }

    public DeleteRangeFlagsDecoder flags() {
        return delete.flags();
    }

    public BytesView key() {
        return key;
    }

    public BytesView rangeEnd() {
        return rangeEnd;
    }
}
