package io.stele.transport.peer;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.stele.transport.peer.LinkFrameDescriptor.RECEIVED_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.SENT_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.TIME_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.RetransmitSender;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides when the data of one BULK stream leaves for one {@link BulkReceiver}. It spreads the {@link CongestionWindow}
 * over a round trip, so that a burst does not overflow a short queue. Retransmissions go first, and pings follow the
 * data. Used by the driver's thread only, which supplies the time.
 */
final class BulkSender {
    static final long NO_DEADLINE = Long.MAX_VALUE;

    private static final int TERM_LENGTH = PeerDriver.termLength(StreamKind.BULK);

    /** The resolution of a sleep. The datagrams of one step leave as a batch. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A sleep of one step ends within the next. */
    private static final int BURST_STEPS_MAX = 2;

    private static final int PINGS_PER_WINDOW = 8;

    /** The interval of Aeron's heartbeats. */
    private static final long PING_TIMEOUT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final int sessionId;
    private final RetransmitSender publication;
    private final Predicate<ByteBuffer> socket;
    private final QueueDelay queueDelay = new QueueDelay();
    private final CongestionWindow window;
    private final Retransmissions retransmissions = new Retransmissions();
    private final ByteBuffer ping = ByteBuffer.allocate(LinkFrameDescriptor.LENGTH);
    private final UnsafeBuffer pingView = new UnsafeBuffer(ping);

    private double creditBytes;
    private long creditedNs;
    private boolean awaitsCredit;
    private boolean isResending;

    /** The term offset of the last packet that was not taken. */
    private int refusedOffset;

    // The count of bytes sent at the last ping, and at the last retransmission.
    private long pingedAt;
    private long resentAt;

    private long pingedNs;
    private long pingTimeoutNs = QueueDelay.TARGET_NS;

    /**
     * @param publication offers the packets of a range to {@link #send}, until one is not taken
     * @param socket sends a packet; false if it is to be offered again
     */
    BulkSender(
            int sessionId, int datagramLength, RetransmitSender publication, Predicate<ByteBuffer> socket, long nowNs) {
        this.sessionId = sessionId;
        this.publication = publication;
        this.socket = socket;
        window = new CongestionWindow(datagramLength, queueDelay);
        creditedNs = nowNs - BURST_STEPS_MAX * STEP_NS;
    }

    /** Sends a packet of data; false if it is to be offered again. */
    boolean send(ByteBuffer packet, int termOffset, long nowNs) {
        int length = packet.remaining();
        if ((isResending || !retransmissions.hasWaiting()) && hasCapacity(nowNs) && socket.test(packet)) {
            window.onSent(length);
            creditBytes -= length;
            return true;
        }
        refusedOffset = termOffset;
        return false;
    }

    private boolean hasCapacity(long nowNs) {
        if (nowNs - creditedNs >= STEP_NS) {
            // A policer drops without a delay, so on a short path only the pace can keep a small window below its rate.
            double bytesPerNs = (double) window.bytes() / Math.max(queueDelay.baseNs(), QueueDelay.TARGET_NS);
            creditBytes =
                    Math.min(creditBytes + bytesPerNs * (nowNs - creditedNs), bytesPerNs * BURST_STEPS_MAX * STEP_NS);
            creditedNs = nowNs;
        }
        if (creditBytes > 0 && !window.isFull()) {
            return true;
        }
        awaitsCredit = !window.isFull();
        window.onLimited();
        return false;
    }

    /** Like Aeron, ignores a NAK that names no place in a term. */
    void onNak(int termId, int termOffset, int length) {
        if (termOffset >= 0 && termOffset < TERM_LENGTH && termOffset % FRAME_ALIGNMENT == 0 && length > 0) {
            long from = (long) termId * TERM_LENGTH + termOffset;
            retransmissions.onNak(from, from + (Math.min(length, TERM_LENGTH - termOffset) & -FRAME_ALIGNMENT));
        }
    }

    /** @param emptyNs when the socket was last found empty */
    void onEcho(DirectBuffer echo, long emptyNs, long nowNs) {
        long heldNs = nowNs
                - emptyNs
                + TimeUnit.MICROSECONDS.toNanos(echo.getInt(LinkFrameDescriptor.HELD_OFFSET, LITTLE_ENDIAN));
        long sentBefore = echo.getLong(SENT_OFFSET, LITTLE_ENDIAN);
        long roundTripNs = nowNs - echo.getLong(TIME_OFFSET, LITTLE_ENDIAN);
        if (window.onEcho(sentBefore, echo.getLong(RECEIVED_OFFSET, LITTLE_ENDIAN), roundTripNs, heldNs, nowNs)) {
            retransmissions.onEcho(sentBefore);
            pingTimeoutNs = Math.min(roundTripNs, PING_TIMEOUT_NS_MAX) + QueueDelay.TARGET_NS;
        }
    }

    /** Sends the waiting retransmissions that the window admits. New data may follow. */
    void resend() {
        while (retransmissions.hasWaiting()) {
            Retransmissions.Range range = retransmissions.first();
            int termOffset = Math.floorMod(range.from(), TERM_LENGTH);
            refusedOffset = -1;
            isResending = true;
            try {
                int termId = (int) Math.floorDiv(range.from(), TERM_LENGTH);
                publication.resend(termId, termOffset, (int) (range.to() - range.from()));
            } finally { // a NAK that makes Aeron throw must not hold up the stream
                isResending = false;
                long upTo = refusedOffset < 0 ? range.to() : range.from() + refusedOffset - termOffset;
                retransmissions.onResent(upTo, window.sent());
            }
            if (refusedOffset >= 0) {
                return;
            }
            resentAt = window.sent();
        }
    }

    /** Follows the data of a duty cycle, and sends a ping if one is due. Returns the time until the next deadline. */
    long endCycle(long nowNs) {
        int spacing = Math.min(window.bytes(), PeerDriver.WINDOW_MAX) / PINGS_PER_WINDOW;
        // The pace may rest on the round trip to a paused member, so a ping is under way while it holds data back.
        boolean needsSample = pingedAt == 0 || (awaitsCredit && pingedAt == window.echoed());
        if (window.sent() - pingedAt >= (needsSample ? 1 : spacing) || resentAt > pingedAt) {
            sendPing(nowNs);
        } else if (pingedAt > window.echoed() && nowNs - pingedNs >= pingTimeoutNs) {
            sendPing(nowNs);
            pingTimeoutNs = Math.min(2 * pingTimeoutNs, PING_TIMEOUT_NS_MAX);
        }
        long delayNs = awaitsCredit ? creditedNs + STEP_NS - nowNs : NO_DEADLINE;
        awaitsCredit = false;
        return pingedAt > window.echoed() ? Math.min(delayNs, pingedNs + pingTimeoutNs - nowNs) : delayNs;
    }

    private void sendPing(long nowNs) {
        LinkFrameDescriptor.begin(pingView, LinkFrameDescriptor.PING, StreamKind.BULK, sessionId);
        pingView.putLong(TIME_OFFSET, nowNs, LITTLE_ENDIAN);
        pingView.putLong(SENT_OFFSET, window.sent(), LITTLE_ENDIAN);
        pingedAt = window.sent();
        pingedNs = nowNs;
        if (!socket.test(ping.clear())) {
            pingTimeoutNs = QueueDelay.TARGET_NS;
        }
    }
}
