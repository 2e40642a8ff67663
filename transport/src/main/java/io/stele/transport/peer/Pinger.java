package io.stele.transport.peer;

import static io.stele.transport.peer.LinkFrameDescriptor.HELD_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.RECEIVED_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.SENT_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.TIME_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the round trip and the loss of one BULK stream for its {@link CongestionWindow}. A ping carries the time and
 * the count of bytes sent. The {@link BulkReceiver} echoes both, and adds the count of bytes received.
 */
final class Pinger {
    private static final int PINGS_PER_WINDOW = 8;

    /** For a near path that keeps up. Each ping costs both members system calls, and the sender a wake-up. */
    private static final int PINGS_PER_WINDOW_MIN = 2;

    /** Within this round trip, an echo returns before the {@link Pacer} has spent the rest of the window. */
    private static final long NEAR_NS_MAX = QueueDelay.TARGET_NS / 2;

    /** The interval of Aeron's heartbeats. */
    private static final long TIMEOUT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final int sessionId;
    private final CongestionWindow window;
    private final QueueDelay queueDelay;
    private final Predicate<ByteBuffer> socket;
    private final ByteBuffer ping = ByteBuffer.allocate(LinkFrameDescriptor.LENGTH);
    private final UnsafeBuffer pingView = new UnsafeBuffer(ping);
    private long bytesBeforePing;
    private long pingedNs;
    private long timeoutNs = QueueDelay.TARGET_NS;

    Pinger(int sessionId, CongestionWindow window, QueueDelay queueDelay, Predicate<ByteBuffer> socket) {
        this.sessionId = sessionId;
        this.window = window;
        this.queueDelay = queueDelay;
        this.socket = socket;
    }

    /**
     * Sends a ping after each eighth of the window, or after half of it if the path is near and no ping is in flight.
     * Repeats an unanswered one with backoff. Returns the time until that repeat, or {@code Long.MAX_VALUE}.
     *
     * @param awaitsCredit whether the pace delays data. The pace may come from a round trip that was measured while the
     *     receiver was paused, so the sender then always has a ping in flight to correct it.
     * @param bytesAtResend the count of bytes sent at the last retransmission. A ping must follow it, because the range
     *     is not resent again before that ping's echo.
     */
    long pingIfDue(boolean awaitsCredit, long bytesAtResend, long nowNs) {
        boolean needsSample = bytesBeforePing == 0 || (awaitsCredit && bytesBeforePing == window.echoed());
        int pingsPerWindow =
                awaitsEcho() || queueDelay.baseNs() > NEAR_NS_MAX ? PINGS_PER_WINDOW : PINGS_PER_WINDOW_MIN;
        int spacing = needsSample ? 1 : Math.min(window.bytes(), PeerDriver.WINDOW_MAX) / pingsPerWindow;
        if (window.sent() - bytesBeforePing >= spacing || bytesAtResend > bytesBeforePing) {
            send(nowNs);
        } else if (awaitsEcho() && nowNs - pingedNs >= timeoutNs) {
            send(nowNs);
            timeoutNs = Math.min(2 * timeoutNs, TIMEOUT_NS_MAX);
        }
        return awaitsEcho() ? pingedNs + timeoutNs - nowNs : Long.MAX_VALUE;
    }

    /**
     * Passes an echo's measurements to the window. Returns false if the window has ignored them.
     *
     * @param emptyNs when the socket was last found empty
     */
    boolean onEcho(DirectBuffer echo, long emptyNs, long nowNs) {
        long heldNs = nowNs - emptyNs + TimeUnit.MICROSECONDS.toNanos(echo.getInt(HELD_OFFSET, LITTLE_ENDIAN));
        long roundTripNs = nowNs - echo.getLong(TIME_OFFSET, LITTLE_ENDIAN);
        long sentBefore = echo.getLong(SENT_OFFSET, LITTLE_ENDIAN);
        if (!window.onEcho(sentBefore, echo.getLong(RECEIVED_OFFSET, LITTLE_ENDIAN), roundTripNs, heldNs, nowNs)) {
            return false;
        }
        timeoutNs = Math.min(roundTripNs, TIMEOUT_NS_MAX) + QueueDelay.TARGET_NS;
        return true;
    }

    private boolean awaitsEcho() {
        return bytesBeforePing > window.echoed();
    }

    private void send(long nowNs) {
        LinkFrameDescriptor.begin(pingView, LinkFrameDescriptor.PING, StreamKind.BULK, sessionId);
        pingView.putLong(TIME_OFFSET, nowNs, LITTLE_ENDIAN);
        pingView.putLong(SENT_OFFSET, window.sent(), LITTLE_ENDIAN);
        bytesBeforePing = window.sent();
        pingedNs = nowNs;
        if (!socket.test(ping.clear())) {
            timeoutNs = QueueDelay.TARGET_NS;
        }
    }
}
