package io.stele.node.queue;

import org.agrona.concurrent.UnsafeBuffer;

/** Envelopes for tests of the queues, which only look at the IDs and the bytes. */
public final class TestEnvelopes {
    private static final int TEXT_OFFSET = 16;

    private TestEnvelopes() {}

    public static Envelope envelope(long connectionId, long correlationId, String text) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[TEXT_OFFSET + text.length()]);
        request.putLong(TEXT_OFFSET - Long.BYTES, correlationId);
        request.putStringWithoutLengthAscii(TEXT_OFFSET, text);
        return new Envelope().open(Origin.CLIENT, connectionId, request, 0, request.capacity(), 0);
    }

    public static String describe(Envelope request) {
        return request.connectionId() + " "
                + request.buffer().getStringWithoutLengthAscii(TEXT_OFFSET, request.length() - TEXT_OFFSET);
    }
}
