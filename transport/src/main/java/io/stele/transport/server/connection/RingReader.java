package io.stele.transport.server.connection;

import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/** Reads an Agrona ring so that a result of 0 means that it is empty. */
final class RingReader {
    private RingReader() {}

    /**
     * Like {@link RingBuffer#read(MessageHandler, int)}, which also returns 0 if it consumed only the padding at the
     * ring's end. Messages at the ring's start would then wait without a wake-up.
     */
    static int read(RingBuffer ring, MessageHandler handler, int limit) {
        long position = ring.consumerPosition();
        int count = ring.read(handler, limit);
        return count == 0 && ring.consumerPosition() != position ? ring.read(handler, limit) : count;
    }
}
