package io.stele.transport.peer;

import static io.stele.transport.peer.LinkFrameDescriptor.ADDRESS_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.IS_IPV6_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.PORT_OFFSET;
import static io.stele.transport.peer.LinkFrameDescriptor.PUNCH_REQUEST;
import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * UDP hole punching, for a member whose firewall admits only replies. If a peer receives the member's streams but gets
 * no answer to its own, it tells the member the address of its sending socket. The member sends a datagram there from
 * its peer port, and the firewall then treats the peer's datagrams as replies.
 *
 * <p>The peer still sends only to the member's address, so a duplicate elsewhere gains nothing. The peer drops the
 * datagram, which therefore needs no tag. It is shorter than its request and is never answered.
 */
final class HolePunch {
    /** The whole datagram: "stele-k!". */
    private static final long MAGIC = 0x7374656c652d6b21L;

    private HolePunch() {}

    /** @param sessionId of the member's URGENT stream */
    static void writeRequest(MutableDirectBuffer frame, int sessionId, InetSocketAddress socket) {
        LinkFrameDescriptor.begin(frame, PUNCH_REQUEST, StreamKind.URGENT, sessionId);
        frame.putShort(PORT_OFFSET, (short) socket.getPort(), LITTLE_ENDIAN);
        frame.putByte(IS_IPV6_OFFSET, (byte) (socket.getAddress() instanceof Inet6Address ? 1 : 0));
        frame.putBytes(ADDRESS_OFFSET, socket.getAddress().getAddress());
    }

    /** The firewall sees the socket at the address that the peer names or, behind NAT, at the one that replies. */
    static List<InetSocketAddress> destinations(DirectBuffer request, InetAddress replier) {
        int port = Short.toUnsignedInt(request.getShort(PORT_OFFSET, LITTLE_ENDIAN));
        byte[] named = new byte[request.getByte(IS_IPV6_OFFSET) == 0 ? 4 : 16];
        request.getBytes(ADDRESS_OFFSET, named);
        try {
            return Stream.of(replier, InetAddress.getByAddress(named))
                    .distinct()
                    .filter(ip -> ip.equals(replier) || isRemoteHost(ip))
                    .map(ip -> new InetSocketAddress(ip, port))
                    .toList();
        } catch (UnknownHostException e) {
            throw new AssertionError("an IP address has 4 or 16 bytes", e);
        }
    }

    private static boolean isRemoteHost(InetAddress ip) {
        return !(ip.isAnyLocalAddress()
                || ip.isLoopbackAddress()
                || ip.isLinkLocalAddress()
                || ip.isMulticastAddress());
    }

    /** False if this socket has no route there, as one on loopback or of the other address family. */
    static boolean send(DatagramChannel socket, InetSocketAddress destination) {
        try {
            return socket.send(ByteBuffer.allocate(Long.BYTES).putLong(0, MAGIC), destination) > 0;
        } catch (IOException | UnsupportedAddressTypeException e) {
            return false;
        }
    }

    static boolean is(DirectBuffer datagram, int length) {
        return length == Long.BYTES && datagram.getLong(0, BIG_ENDIAN) == MAGIC;
    }
}
