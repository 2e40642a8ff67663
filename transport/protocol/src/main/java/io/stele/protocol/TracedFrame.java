package io.stele.protocol;

import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.TraceContextDecoder;
import io.stele.protocol.codec.TraceContextEncoder;
import org.agrona.DirectBuffer;

/** A request frame that ends with a {@code TraceContext} message. */
public final class TracedFrame {
    public static final int CONTEXT_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + TraceContextEncoder.BLOCK_LENGTH;

    private TracedFrame() {}

    /** Returns a copy of the request with the context appended. */
    public static DirectBuffer of(DirectBuffer request, int offset, int length, TraceParent parent) {
        HeapBuffer frame = new HeapBuffer(new byte[length + CONTEXT_LENGTH]);
        request.getBytes(offset, frame.byteArray(), 0, length);
        new TraceContextEncoder()
                .wrapAndApplyHeader(frame, length, new MessageHeaderEncoder())
                .traceIdHigh(parent.traceIdHigh())
                .traceIdLow(parent.traceIdLow())
                .spanId(parent.spanId())
                .sampled((short) (parent.isSampled() ? 1 : 0));
        return frame;
    }

    /** Whether the first {@code length} bytes are exactly one well-formed request and a context. */
    public static boolean isValid(DirectBuffer frame, int length) {
        int requestLength = length - CONTEXT_LENGTH;
        return RequestFrame.isValid(frame, 0, requestLength)
                && RequestFrame.templateId(frame, requestLength) == TraceContextDecoder.TEMPLATE_ID
                && MessageSequence.measure(frame, requestLength, length) == CONTEXT_LENGTH;
    }

    /** The context of a valid frame; null if it names no span. */
    public static TraceParent parent(DirectBuffer frame, int length) {
        TraceContextDecoder context = new TraceContextDecoder()
                .wrapAndApplyHeader(frame, length - CONTEXT_LENGTH, new MessageHeaderDecoder());
        return TraceParent.of(context.traceIdHigh(), context.traceIdLow(), context.spanId(), context.sampled() == 1);
    }
}
