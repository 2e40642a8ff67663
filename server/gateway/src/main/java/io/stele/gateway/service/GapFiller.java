package io.stele.gateway.service;

import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.wire.WireMessage;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Sends the messages of one call. Where a value was cut from a message, it sends the pieces as they arrive. */
final class GapFiller {
    private final ResponseSink<WireMessage> sink;
    private int missingLength;

    /** What follows the gap that is being filled; null if there is none. */
    private WireMessage rest;

    private boolean endsCall;

    GapFiller(ResponseSink<WireMessage> sink) {
        this.sink = sink;
    }

    boolean isFilling() {
        return rest != null;
    }

    /** Takes ownership of a whole message. {@code isLast}: the call ends after it. */
    void send(WireMessage message, boolean isLast) {
        if (message.gapLength() > 0) {
            boolean fits = sink.begin(message.length());
            assert fits;
            sendPart(message, isLast);
        } else if (isLast) {
            sink.reply(message);
        } else {
            sink.send(message);
        }
    }

    /** Likewise for a part of a message that the sink has begun. */
    void sendPart(WireMessage part, boolean isLast) {
        assert !isFilling() : "a frame has overtaken the values of the one before it";
        endsCall = isLast;
        missingLength = part.gapLength();
        rest = part.splitAtGap();
        sink.sendPart(part);
        if (sink.isOver()) {
            close();
        } else if (endsCall && !isFilling()) {
            sink.end();
        }
    }

    void fill(DirectBuffer piece, int offset, int length) {
        if (length > missingLength) {
            throw new IllegalStateException("a value is longer than was announced");
        }
        missingLength -= length;
        sink.sendPart(WireMessage.copyOf(piece, offset, length));
        if (missingLength == 0 && isFilling()) {
            WireMessage next = rest;
            rest = null;
            sendPart(next, endsCall);
        }
    }

    /** The call has failed or was cancelled. */
    void close() {
        CloseHelper.close(rest);
        rest = null;
    }
}
