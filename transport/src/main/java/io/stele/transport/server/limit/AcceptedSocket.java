package io.stele.transport.server.limit;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ChannelCaller;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * An accepted socket's entry in its listener's {@link ConnectionLimit}. Until its client has authenticated, the
 * connection is among the first to be closed when connections or memory run out. Thread-safe.
 */
public final class AcceptedSocket {
    private static final AttributeKey<AcceptedSocket> KEY = AttributeKey.valueOf(AcceptedSocket.class, "slot");
    private static final int NETWORK_BYTES = 8;

    final ConnectionLimit.Share share;
    public final Channel channel;
    final InetAddress host;
    final ClientBudget.Holder holder;
    /** As in {@link Caller#address}. */
    final String address;

    /** Why the connection was refused or evicted; null while it is admitted. */
    public volatile String refusal;

    volatile boolean isUnauthenticated;

    AcceptedSocket(ConnectionLimit.Share share, Channel channel, ClientBudget budget) {
        this.share = share;
        this.channel = channel;
        host = hostOf(channel.remoteAddress());
        address = ChannelCaller.address(channel.remoteAddress());
        holder = budget.open(host);
        channel.attr(KEY).set(this);
    }

    /**
     * Whether the client has yet to show a certificate, a password or a token. False on a client port while
     * authentication is disabled, and always true on a metrics port.
     */
    public static boolean isUnauthenticated(Channel channel) {
        AcceptedSocket slot = of(channel);
        return slot != null && slot.isUnauthenticated;
    }

    /**
     * The address under which a client is counted, or null for a Unix domain socket. IPv6 addresses count by their /64
     * prefix, because a host can choose the rest freely.
     */
    public static InetAddress hostOf(SocketAddress remote) {
        InetAddress address = remote instanceof InetSocketAddress socket ? socket.getAddress() : null;
        if (!(address instanceof Inet6Address)) {
            return address;
        }
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of " + bytes.length + " bytes", e);
        }
    }

    public static AcceptedSocket of(Channel channel) {
        return channel.attr(KEY).get();
    }
}
