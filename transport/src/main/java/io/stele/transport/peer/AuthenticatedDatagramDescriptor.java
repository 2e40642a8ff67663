package io.stele.transport.peer;

import org.agrona.DirectBuffer;

/**
 * The trailer that follows Aeron's bytes in the reply to an encrypted stream. Little endian. The tag is AES-256-GCM's
 * over no plaintext (GMAC), with all bytes of the datagram before it as additional data. The nonce is the sequence
 * number and the flow.
 *
 * <pre>
 *   +---------------------------------------------------------------+
 *  0|                 low half of the key ID                        |
 *   +---------------+---------------+-------------------------------+
 *  4|     0xA5      |    flow: 2    |               0               |
 *   +---------------+---------------+-------------------------------+
 *  8|   sequence number, 8 bytes: counts the datagrams of the flow  |
 *   +---------------------------------------------------------------+
 * 16|                       tag, 16 bytes                           |
 *   +---------------------------------------------------------------+
 * </pre>
 *
 * <p>Aeron's frames have their version, 0, where the marker is, so a trailer is never taken for a frame.
 */
final class AuthenticatedDatagramDescriptor {
    static final byte MARKER = (byte) 0xA5;

    /** To a peer's listening socket: setups, data and heartbeats. */
    static final byte FLOW_STREAM = 1;

    /** From a listening socket: status messages, NAKs and errors. */
    static final byte FLOW_REPLY = 2;

    static final int KEY_ID_OFFSET = 0;
    static final int MARKER_OFFSET = 4;
    static final int FLOW_OFFSET = 5;
    static final int SEQUENCE_OFFSET = 8;
    static final int TAG_OFFSET = 16;
    static final int TAG_LENGTH = 16;
    static final int OVERHEAD = TAG_OFFSET + TAG_LENGTH;

    private AuthenticatedDatagramDescriptor() {}

    static boolean isTrailer(DirectBuffer buffer, int at, int end) {
        return end - at >= OVERHEAD && buffer.getByte(at + MARKER_OFFSET) == MARKER;
    }
}
