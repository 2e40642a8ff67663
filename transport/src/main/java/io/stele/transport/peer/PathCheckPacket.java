package io.stele.transport.peer;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import org.agrona.DirectBuffer;

/**
 * A datagram that tests the UDP path to a peer port, from a host that is not a member yet. The port answers without
 * keeping any state. A reply is shorter than its request and is never answered, so it amplifies nothing.
 *
 * <pre>
 *  request:  "stele-p?"  nonce, 8 bytes  padding, to at least 64 bytes
 *  reply:    "stele-p!"  nonce
 * </pre>
 *
 * <p>Aeron's frames have their version, 0, in the fifth byte, so neither is taken for the other.
 */
public final class PathCheckPacket {
    public static final int REQUEST_LENGTH_MIN = 64;

    private static final long REQUEST = 0x7374656c652d703fL;
    private static final long REPLY = 0x7374656c652d7021L;
    private static final int NONCE_OFFSET = 8;
    private static final int REPLY_LENGTH = 16;

    private PathCheckPacket() {}

    public static byte[] request(long nonce, int length) {
        return ByteBuffer.allocate(length).putLong(REQUEST).putLong(nonce).array();
    }

    public static byte[] reply(long nonce) {
        return ByteBuffer.allocate(REPLY_LENGTH).putLong(REPLY).putLong(nonce).array();
    }

    public static boolean isRequest(DirectBuffer datagram, int length) {
        return length >= REQUEST_LENGTH_MIN && datagram.getLong(0, ByteOrder.BIG_ENDIAN) == REQUEST;
    }

    /** Answers a request. False if the reply cannot be sent; the sender then repeats its request. */
    public static boolean answer(DirectBuffer request, DatagramChannel socket, SocketAddress source) {
        try {
            return socket.send(ByteBuffer.wrap(reply(request.getLong(NONCE_OFFSET, ByteOrder.BIG_ENDIAN))), source) > 0;
        } catch (IOException e) {
            return false;
        }
    }
}
