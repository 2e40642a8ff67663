package io.stele.transport.server.connection;

import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.transport.server.limit.PartialBudget;
import io.stele.transport.server.port.Clearance;

/**
 * The bytes that a native connection has received and not consumed: a frame that arrives in pieces, or the frames that
 * wait while it is paused. The buffer grows with the bytes received, never with the announced length.
 */
final class PartialFrame {
    private static final int CAPACITY_MIN = 256;

    private final ByteBufAllocator allocator;
    private final PartialBudget.Holder budget;
    private ByteBuf collected;

    PartialFrame(ByteBufAllocator allocator, PartialBudget.Holder budget) {
        this.allocator = allocator;
        this.budget = budget;
    }

    boolean isEmpty() {
        return collected == null;
    }

    /** Keeps the first bytes. A short rest is copied, so that it does not pin a large read buffer. False: no memory. */
    boolean keep(ByteBuf received) {
        int length = received.readableBytes();
        if (length >= received.capacity() / 2) {
            collected = received;
        } else {
            collected = allocator.directBuffer(Math.max(CAPACITY_MIN, length));
            collected.writeBytes(received);
            received.release();
        }
        return budget.tryHold(collected.capacity());
    }

    /** Adds further bytes of a frame that is at most this long. False: no memory. */
    boolean append(ByteBuf received, int frameLengthMax) {
        if (received.readableBytes() > collected.writableBytes()) {
            int needed = collected.readableBytes() + received.readableBytes();
            int doubled = Math.min(2 * collected.capacity(), LENGTH_LENGTH + frameLengthMax);
            ByteBuf larger = allocator.directBuffer(Math.max(needed, doubled));
            larger.writeBytes(collected);
            collected.release();
            collected = larger;
        }
        collected.writeBytes(received);
        received.release();
        return budget.tryHold(collected.capacity());
    }

    /** Lends the bytes out for decoding, so that a {@link #release} meanwhile does not free them. */
    ByteBuf take() {
        ByteBuf bytes = collected;
        collected = null;
        return bytes;
    }

    void putBack(ByteBuf bytes, boolean hasAdvanced) {
        if (hasAdvanced) {
            budget.endTurn();
        }
        collected = bytes;
        if (!bytes.isReadable()) {
            release();
        }
    }

    boolean hasSeveralFrames() {
        int length = collected == null ? 0 : collected.readableBytes() - LENGTH_LENGTH;
        return length > 0 && length > collected.getIntLE(collected.readerIndex());
    }

    /** While memory is short, a long frame waits until other connections have finished theirs. True: it must wait. */
    boolean requestTurn() {
        if (collected == null
                || collected.readableBytes() < LENGTH_LENGTH
                || collected.getIntLE(collected.readerIndex()) <= Clearance.UNCHECKED_LENGTH_MAX) {
            return false;
        }
        budget.requestTurn();
        return budget.awaitsTurn();
    }

    boolean awaitsTurn() {
        return budget.awaitsTurn();
    }

    void release() {
        budget.release(budget.held());
        if (collected != null) {
            collected.release();
            collected = null;
        }
    }
}
