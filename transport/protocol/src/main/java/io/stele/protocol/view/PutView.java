package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.PutFlagsDecoder;
import io.stele.protocol.codec.PutRequestDecoder;

/** A {@code PutRequest}, alone or in a transaction. */
public final class PutView {
    private final PutRequestDecoder put = new PutRequestDecoder();
    private final BytesView key = new BytesView();
    private final BytesView value = new BytesView();

    public PutView wrap(MessageSequence message) {
        message.decode(put);
        key.wrapSkipped(message.buffer(), put.skipKey(), put.limit());
        value.wrapSkipped(message.buffer(), put.skipValue(), put.limit());
        return this;
    }

    public long correlationId() {
        return put.correlationId();
    }

    public long sessionId() {
        return put.sessionId();
    }

    public long lease() {
        return put.lease();
    }

    public PutFlagsDecoder flags() {
        return put.flags();
    }

    public BytesView key() {
        return key;
    }

    public BytesView value() {
        return value;
    }
}
