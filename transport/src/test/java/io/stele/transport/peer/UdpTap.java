package io.stele.transport.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** Relays datagrams between a public port and a member's real one, and records them. Driven by the test's thread. */
final class UdpTap implements AutoCloseable {
    private final DatagramChannel front;
    private final InetSocketAddress member;
    private final Map<SocketAddress, DatagramChannel> bySender = new HashMap<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
    private final StringBuilder seen = new StringBuilder();

    private final List<byte[]> relayed = new ArrayList<>();

    private BooleanSupplier isLost = () -> false;
    private boolean isCut;

    UdpTap(int port, int memberPort) throws IOException {
        front = open(port);
        member = new InetSocketAddress(InetAddress.getLoopbackAddress(), memberPort);
    }

    /** Drops the datagrams to the member for which this is true. */
    void lose(BooleanSupplier value) {
        isLost = value;
    }

    /** Drops all datagrams, in both directions. */
    void cut(boolean value) {
        isCut = value;
    }

    boolean hasSeen(String text) {
        return seen.indexOf(text) >= 0;
    }

    /** The datagrams that have gone to the member. */
    List<byte[]> relayed() {
        return relayed;
    }

    /** Sends a datagram to the member's listening socket. */
    void inject(byte[] datagram) throws IOException {
        front.send(ByteBuffer.wrap(datagram), member);
    }

    /** Sends a datagram to each socket that sends to the member, as if the member had replied. */
    void injectReply(byte[] datagram) throws IOException {
        for (SocketAddress sender : bySender.keySet()) {
            front.send(ByteBuffer.wrap(datagram), sender);
        }
    }

    void relay() throws IOException {
        for (SocketAddress from = receive(front); from != null; from = receive(front)) {
            if (!bySender.containsKey(from)) {
                bySender.put(from, open(0));
            }
            relayed.add(Arrays.copyOf(buffer.array(), buffer.limit()));
            if (!isCut && !isLost.getAsBoolean()) {
                bySender.get(from).send(buffer, member);
            }
        }
        for (Map.Entry<SocketAddress, DatagramChannel> back : bySender.entrySet()) {
            while (receive(back.getValue()) != null) {
                if (!isCut) {
                    front.send(buffer, back.getKey());
                }
            }
        }
    }

    private SocketAddress receive(DatagramChannel channel) throws IOException {
        SocketAddress from = channel.receive(buffer.clear());
        seen.append(StandardCharsets.ISO_8859_1.decode(buffer.flip().duplicate()));
        return from;
    }

    private static DatagramChannel open(int port) throws IOException {
        DatagramChannel channel =
                DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 2 * 1024 * 1024).configureBlocking(false);
        return channel;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(bySender.values());
        CloseHelper.close(front);
    }
}
