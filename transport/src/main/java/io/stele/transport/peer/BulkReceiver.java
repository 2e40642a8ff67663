package io.stele.transport.peer;

import static io.stele.transport.peer.LinkFrameDescriptor.RECEIVED_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.SENT_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.TIME_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The receiver's feedback to one {@link BulkSender}. It echoes pings with the count of bytes received, and reports each
 * gap once, when it appears. Aeron reports only a stream's first gap, and so would repair one per round trip. Used by
 * the driver's thread only.
 */
final class BulkReceiver {
    /** Sends a reply to a stream's sender; it may be lost. */
    @FunctionalInterface
    interface Replies {
        void send(ByteBuffer frame, StreamKind streamKind, int sessionId, InetSocketAddress destination);
    }

    private final int sessionId;
    private final Replies replies;
    private final ByteBuffer echo = ByteBuffer.allocate(LinkFrameDescriptor.LENGTH);
    private final UnsafeBuffer echoView = new UnsafeBuffer(echo);
    private final ByteBuffer nak = ByteBuffer.allocate(NakFlyweight.HEADER_LENGTH);
    private final NakFlyweight nakView = new NakFlyweight(nak);

    /** Null unless an echo is due. */
    private InetSocketAddress pinger;

    private long heldSinceNs;
    private long receivedBytes;

    // The end of the furthest packet.
    private boolean hasPosition;
    private int termId;
    private int termOffset;

    BulkReceiver(int sessionId, Replies replies) {
        this.sessionId = sessionId;
        this.replies = replies;
        nakView.sessionId(sessionId)
                .streamId(PeerDriver.streamId(StreamKind.BULK))
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
    }

    /** @param length 0 for a heartbeat */
    void onData(DataHeaderFlyweight packet, int length, InetSocketAddress source) {
        receivedBytes += length;
        if (!hasPosition || packet.termId() - termId > 0) { // Aeron reports a gap at the end of a term
            termId = packet.termId();
            termOffset = hasPosition ? 0 : packet.termOffset();
            hasPosition = true;
        }
        if (packet.termId() == termId) {
            if (packet.termOffset() > termOffset) {
                nakView.termId(termId).termOffset(termOffset).length(packet.termOffset() - termOffset);
                replies.send(nak.clear(), StreamKind.BULK, sessionId, source);
            }
            termOffset = Math.max(termOffset, packet.termOffset() + length);
        }
    }

    /**
     * Returns false if an echo was due already. This ping's echo replaces it.
     *
     * @param emptyNs when the socket was last found empty
     */
    boolean onPing(DirectBuffer ping, InetSocketAddress source, long emptyNs) {
        heldSinceNs = emptyNs;
        LinkFrameDescriptor.begin(echoView, LinkFrameDescriptor.ECHO, StreamKind.BULK, sessionId);
        echoView.putBytes(TIME_OFFSET, ping, TIME_OFFSET, Long.BYTES);
        echoView.putBytes(SENT_OFFSET, ping, SENT_OFFSET, Long.BYTES);
        echoView.putLong(RECEIVED_OFFSET, receivedBytes, LITTLE_ENDIAN);
        boolean isFirst = pinger == null;
        pinger = source;
        return isFirst;
    }

    /**
     * Call after the duty cycle that received the ping. In that cycle Aeron may still send a NAK for a gap that has
     * just closed, and the sender would resend that range again if the echo arrived first.
     */
    void sendEcho(long nowNs) {
        long heldUs = Math.min(TimeUnit.NANOSECONDS.toMicros(nowNs - heldSinceNs), Integer.MAX_VALUE);
        echoView.putInt(LinkFrameDescriptor.HELD_OFFSET, (int) heldUs, LITTLE_ENDIAN);
        replies.send(echo.clear(), StreamKind.BULK, sessionId, pinger);
        pinger = null;
    }
}
