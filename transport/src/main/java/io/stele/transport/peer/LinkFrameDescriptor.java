package io.stele.transport.peer;

import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET;
import static io.aeron.protocol.HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET;
import static io.aeron.protocol.HeaderFlyweight.TYPE_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The frames that the link adds to Aeron's, and protects like them. Little endian.
 *
 * <pre>
 *   +-------------------------------+-------+-------+---------------+
 *  0|          length: 48           |   0   |   0   |     type      |
 *   +-------------------------------+-------+-------+---------------+
 *  8|               0               |          session ID           |
 *   +-------------------------------+-------------------------------+
 * 16|           stream ID           | ECHO: microseconds held       |
 *   +-------------------------------+-------------------------------+
 *      PING and ECHO                     PUNCH_REQUEST
 * 24   the sender's time                 port, 2 bytes; at 26, 1 for IPv6
 * 32   bytes sent before the ping        IP address, 4 or 16 bytes
 * 40   bytes received before it
 * </pre>
 */
final class LinkFrameDescriptor {
    static final int LENGTH = 48;

    /** Travels with a stream's data, and so through the same queues. */
    static final short PING = 0x5301;

    /** The reply to a ping. */
    static final short ECHO = 0x5302;

    /** A reply that asks for a {@link HolePunch}. */
    static final short PUNCH_REQUEST = 0x5303;

    /** The longest time that the ping may have spent in the receiver's socket and process. */
    static final int HELD_OFFSET = 20;

    static final int TIME_OFFSET = 24;
    static final int SENT_OFFSET = 32;
    static final int RECEIVED_OFFSET = 40;
    static final int PORT_OFFSET = 24;
    static final int IS_IPV6_OFFSET = 26;
    static final int ADDRESS_OFFSET = 32;

    private LinkFrameDescriptor() {}

    /** Writes the header, and clears the rest. */
    static void begin(MutableDirectBuffer frame, short type, StreamKind streamKind, int sessionId) {
        frame.setMemory(0, LENGTH, (byte) 0);
        frame.putInt(FRAME_LENGTH_FIELD_OFFSET, LENGTH, LITTLE_ENDIAN);
        frame.putShort(TYPE_FIELD_OFFSET, type, LITTLE_ENDIAN);
        frame.putInt(SESSION_ID_FIELD_OFFSET, sessionId, LITTLE_ENDIAN);
        frame.putInt(STREAM_ID_FIELD_OFFSET, PeerDriver.streamId(streamKind), LITTLE_ENDIAN);
    }

    /** Whether a whole frame of this type begins at {@code at}. */
    static boolean is(short type, DirectBuffer buffer, int at, int end) {
        return end - at >= LENGTH && buffer.getShort(at + TYPE_FIELD_OFFSET, LITTLE_ENDIAN) == type;
    }
}
