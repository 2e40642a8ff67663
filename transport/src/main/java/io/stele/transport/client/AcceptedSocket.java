package io.stele.transport.client;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;

/**
 * An accepted socket's entry in its listener's {@link ConnectionLimit}. Until its client has authenticated, the
 * connection is among the first to be closed when connections or memory run out. Thread-safe.
 */
public final class AcceptedSocket {
    private static final AttributeKey<AcceptedSocket> KEY = AttributeKey.valueOf(AcceptedSocket.class, "slot");

    final ConnectionLimit.Share share;
    final Channel channel;
    final InetAddress host;
    final ClientBudget.Holder holder;
    /** As in {@link Caller#address}. */
    final String address;

    /** Why the connection was refused or evicted; null while it is admitted. */
    volatile String refusal;

    volatile boolean isUnauthenticated;

    AcceptedSocket(ConnectionLimit.Share share, Channel channel, ClientBudget budget) {
        this.share = share;
        this.channel = channel;
        host = AddressCounts.key(channel.remoteAddress());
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

    static AcceptedSocket of(Channel channel) {
        return channel.attr(KEY).get();
    }
}
