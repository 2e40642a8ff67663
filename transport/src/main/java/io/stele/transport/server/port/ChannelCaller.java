package io.stele.transport.server.port;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;

/** The identity of an accepted connection, for the protocols that adopt it. Only its TLS handshake sets it. */
public final class ChannelCaller {
    private static final AttributeKey<Verified> VERIFIED = AttributeKey.valueOf(ChannelCaller.class, "verified");

    private record Verified(String name, List<X509Certificate> chain) {}

    private ChannelCaller() {}

    /** The connection's address and verified certificate name, without a token. Allocates: keep the result. */
    public static Caller of(Channel channel) {
        return of(channel, false);
    }

    public static boolean isTls(Channel channel) {
        return channel.attr(VERIFIED).get() != null;
    }

    /** The client's verified certificate chain, leaf first; empty if it presented none. */
    public static List<X509Certificate> certificates(Channel channel) {
        Verified verified = channel.attr(VERIFIED).get();
        return verified == null ? List.of() : verified.chain();
    }

    /** A remote address in the form of {@link Caller#address}. */
    public static String address(SocketAddress remote) {
        return remote instanceof InetSocketAddress inet ? NetUtil.toSocketAddressString(inet) : "unix";
    }

    public static Caller of(Channel channel, boolean isPeerPort) {
        Verified verified = channel.attr(VERIFIED).get();
        return new Caller(
                "",
                verified == null ? "" : verified.name(),
                address(channel.remoteAddress()),
                isPeerPort,
                !certificates(channel).isEmpty());
    }

    public static void onHandshake(Channel channel, String certificateName, List<X509Certificate> chain) {
        channel.attr(VERIFIED).set(new Verified(certificateName, chain));
    }
}
