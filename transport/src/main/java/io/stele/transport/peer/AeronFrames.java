package io.stele.transport.peer;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET;
import static io.aeron.protocol.HeaderFlyweight.CURRENT_VERSION;
import static io.aeron.protocol.HeaderFlyweight.FLAGS_FIELD_OFFSET;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SM;
import static io.aeron.protocol.HeaderFlyweight.TYPE_FIELD_OFFSET;
import static io.aeron.protocol.HeaderFlyweight.VERSION_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Parses the Aeron frames that arrive on a listening socket. One read may return many datagrams, and only the frames'
 * own lengths separate them. Aeron trusts those lengths, so they are checked here.
 */
final class AeronFrames {
    private AeronFrames() {}

    /**
     * The length of the next packet: a setup, a ping, a heartbeat, or adjacent frames of one term. 0 if the bytes are
     * none of these.
     */
    static int packetLength(DirectBuffer buffer, int at, int end) {
        if (end - at < HEADER_LENGTH || buffer.getByte(at + VERSION_FIELD_OFFSET) != CURRENT_VERSION) {
            return 0;
        }
        StreamKind streamKind = streamKind(buffer, at);
        if (streamKind == null) {
            return 0;
        }
        if (isSetup(buffer, at)) {
            return end - at < SetupFlyweight.HEADER_LENGTH ? 0 : SetupFlyweight.HEADER_LENGTH;
        }
        if (LinkFrameDescriptor.is(LinkFrameDescriptor.PING, buffer, at, end)) {
            return streamKind == StreamKind.BULK ? LinkFrameDescriptor.LENGTH : 0;
        }
        int termOffset = termOffset(buffer, at);
        int freeBytes = PeerDriver.termLength(streamKind) - termOffset;
        if (termOffset < 0 || termOffset % FRAME_ALIGNMENT != 0 || freeBytes <= 0) {
            return 0;
        }
        if (type(buffer, at) == HDR_TYPE_DATA && field(buffer, at, 0) == 0) {
            return HEADER_LENGTH;
        }
        int length = 0;
        while (end - at - length >= HEADER_LENGTH && follows(buffer, at, length)) {
            int frameLength = field(buffer, at + length, 0);
            int type = type(buffer, at + length);
            if (frameLength < HEADER_LENGTH || frameLength > freeBytes - length) {
                break;
            }
            if (type == HDR_TYPE_PAD) {
                return length + HEADER_LENGTH; // only its header is sent
            }
            int aligned = BitUtil.align(frameLength, FRAME_ALIGNMENT);
            if (type != HDR_TYPE_DATA || aligned > end - at - length) {
                break;
            }
            length += aligned;
        }
        return length;
    }

    /** Whether the frame {@code distance} bytes further on has the matching offset in the same term. */
    private static boolean follows(DirectBuffer buffer, int at, int distance) {
        int next = at + distance;
        return buffer.getByte(next + VERSION_FIELD_OFFSET) == CURRENT_VERSION
                && field(buffer, next, TERM_OFFSET_FIELD_OFFSET)
                        == field(buffer, at, TERM_OFFSET_FIELD_OFFSET) + distance
                && sessionId(buffer, next) == sessionId(buffer, at)
                && field(buffer, next, STREAM_ID_FIELD_OFFSET) == field(buffer, at, STREAM_ID_FIELD_OFFSET)
                && field(buffer, next, TERM_ID_FIELD_OFFSET) == field(buffer, at, TERM_ID_FIELD_OFFSET);
    }

    /** Whether the whole buffer is one heartbeat. */
    static boolean isHeartbeat(DirectBuffer packet) {
        return packet.capacity() == HEADER_LENGTH && field(packet, 0, 0) == 0;
    }

    /** Whether a status message without flags or options begins here. */
    static boolean isPlainStatus(DirectBuffer buffer, int at, int end) {
        return end - at >= StatusMessageFlyweight.HEADER_LENGTH
                && type(buffer, at) == HDR_TYPE_SM
                && field(buffer, at, 0) == StatusMessageFlyweight.HEADER_LENGTH
                && buffer.getByte(at + FLAGS_FIELD_OFFSET) == 0;
    }

    static boolean isSetup(DirectBuffer buffer, int at) {
        return type(buffer, at) == HDR_TYPE_SETUP;
    }

    static int termOffset(DirectBuffer buffer, int at) {
        return field(buffer, at, TERM_OFFSET_FIELD_OFFSET);
    }

    /** Whether a packet that Aeron sends has bytes of its stream. */
    static boolean hasData(DirectBuffer packet) {
        return type(packet, 0) == HDR_TYPE_PAD || (type(packet, 0) == HDR_TYPE_DATA && !isHeartbeat(packet));
    }

    /** Setups and data frames have their session and stream in the same place. */
    static int sessionId(DirectBuffer buffer, int at) {
        return field(buffer, at, SESSION_ID_FIELD_OFFSET);
    }

    /** Null for an unknown stream ID. */
    static StreamKind streamKind(DirectBuffer buffer, int at) {
        return PeerDriver.streamKind(field(buffer, at, STREAM_ID_FIELD_OFFSET));
    }

    static int type(DirectBuffer buffer, int at) {
        return buffer.getShort(at + TYPE_FIELD_OFFSET, LITTLE_ENDIAN);
    }

    private static int field(DirectBuffer buffer, int at, int offset) {
        return buffer.getInt(at + offset, LITTLE_ENDIAN);
    }
}
