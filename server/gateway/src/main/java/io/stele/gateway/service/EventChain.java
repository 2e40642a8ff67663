package io.stele.gateway.service;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/**
 * The encoded events of one or more frames from the node, newest first. Watches of a stream that got the same frames
 * share one chain, so a long revision takes the same memory for a thousand watches as for one. Not thread-safe.
 */
final class EventChain {
    private final EventChain before;
    private final ByteBuf events;
    private final long length;
    private int references = 1;

    /** Retains both arguments. {@code before} may be null. */
    EventChain(EventChain before, ByteBuf events) {
        this.before = before == null ? null : before.retain();
        this.events = events.retain();
        length = events.readableBytes() + (before == null ? 0 : before.length);
    }

    /** The bytes of all its frames. */
    long length() {
        return length;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean follows(EventChain other) {
        return before == other;
    }

    /** The frames that have events, oldest first. They still belong to the chain. */
    ArrayDeque<ByteBuf> pieces() {
        ArrayDeque<ByteBuf> pieces = new ArrayDeque<>(1);
        for (EventChain link = this; link != null; link = link.before) {
            if (link.events.isReadable()) {
                pieces.addFirst(link.events);
            }
        }
        return pieces;
    }

    EventChain retain() {
        references++;
        return this;
    }

    void release() {
        for (EventChain link = this; link != null && --link.references == 0; link = link.before) {
            link.events.release();
        }
    }
}
