package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DeleteRangeFlagsDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;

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
