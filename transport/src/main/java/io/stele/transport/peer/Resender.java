package io.stele.transport.peer;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;

import io.aeron.driver.RetransmitSender;

/**
 * Has Aeron resend the ranges of one BULK stream that its receiver has missed. Aeron offers their packets to {@link
 * BulkSender#send} like new data, and stops at the first that is refused. That packet and the rest of its range go back
 * into the queue.
 */
final class Resender {
    private static final int TERM_LENGTH = PeerDriver.termLength(StreamKind.BULK);

    private final RetransmitSender publication;
    private final CongestionWindow window;
    private final Retransmissions queue = new Retransmissions();

    /** The range whose packets Aeron is offering; null outside {@link #resend}. */
    private Retransmissions.Range current;

    private long bytesAtResend;

    Resender(RetransmitSender publication, CongestionWindow window) {
        this.publication = publication;
        this.window = window;
    }

    /** Like Aeron, ignores a NAK whose offset is not a frame boundary within a term. */
    void onNak(int termId, int termOffset, int length) {
        if (termOffset >= 0 && termOffset < TERM_LENGTH && termOffset % FRAME_ALIGNMENT == 0 && length > 0) {
            long from = (long) termId * TERM_LENGTH + termOffset;
            queue.onNak(from, from + (Math.min(length, TERM_LENGTH - termOffset) & -FRAME_ALIGNMENT));
        }
    }

    void onEcho() {
        queue.onEcho(window.echoed());
    }

    /** Resends the waiting ranges in order, until a packet is refused. */
    void resend() {
        while (queue.hasWaiting()) {
            Retransmissions.Range range = queue.take();
            current = range;
            try {
                int termId = (int) Math.floorDiv(range.from(), TERM_LENGTH);
                publication.resend(termId, Math.floorMod(range.from(), TERM_LENGTH), (int) (range.to() - range.from()));
            } finally { // a NAK that makes Aeron throw must not block the stream
                current = null;
                queue.onResent(range, window.sent());
            }
            if (queue.hasWaitingBefore(range.to())) {
                return;
            }
            bytesAtResend = window.sent();
        }
    }

    /** Whether the packet that Aeron offers is new data, and a retransmission has to go first. */
    boolean blocksPacket() {
        return current == null && queue.hasWaiting();
    }

    /** Requeues a refused retransmission. Aeron offers new data again by itself. */
    void onRefused(int termOffset) {
        if (current != null) {
            queue.putBack(current, current.from() - Math.floorMod(current.from(), TERM_LENGTH) + termOffset);
        }
    }

    /** The count of bytes sent when the last range had been resent to its end. */
    long bytesAtResend() {
        return bytesAtResend;
    }
}
