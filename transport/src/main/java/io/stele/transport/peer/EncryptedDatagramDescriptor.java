package io.stele.transport.peer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * The layout of an encrypted datagram. Little endian. The plaintext is a {@link DatagramBundle} of
 * Aeron's packets, and the header is the additional data of AES-256-GCM.
 *
 * <pre>
 *   +---------------------------------------------------------------+
 *  0|                 low half of the key ID                        |
 *   +---------------+---------------+-------------------------------+
 *  4|     0xA6      |    flow: 1    |   length of the ciphertext    |
 *   +---------------+---------------+-------------------------------+
 *  8|   sequence number, 8 bytes: counts the datagrams of the flow  |
 *   +---------------------------------------------------------------+
 * 16|              ciphertext ..., then a 16-byte tag
 * </pre>
 *
 * <p>The fields, the nonce and the overhead are those of {@link AuthenticatedDatagramDescriptor}.
 */
final class EncryptedDatagramDescriptor {
    static final byte MARKER = (byte) 0xA6;
    static final int LENGTH_OFFSET = 6;
    static final int HEADER_LENGTH = 16;

    private EncryptedDatagramDescriptor() {}

    /** The length of the ciphertext if a whole encrypted datagram begins at {@code at}; else 0. */
    static int payloadLength(DirectBuffer buffer, int at, int end) {
        int lengthMax = end - at - AuthenticatedDatagramDescriptor.OVERHEAD;
        if (lengthMax <= 0 || buffer.getByte(at + AuthenticatedDatagramDescriptor.MARKER_OFFSET) != MARKER) {
            return 0;
        }
        int length = Short.toUnsignedInt(buffer.getShort(at + LENGTH_OFFSET, LITTLE_ENDIAN));
        return length <= lengthMax ? length : 0;
    }
}
