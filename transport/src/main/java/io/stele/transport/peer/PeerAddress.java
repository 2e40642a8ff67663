package io.stele.transport.peer;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Where a member listens for its peers.
 *
 * @param host name or address, IPv6 without brackets
 * @param isSecure whether the peer URL is {@code https://}
 */
public record PeerAddress(String host, int port, boolean isSecure) {
    public PeerAddress {
        if (host.isBlank() || port <= 0 || port > 65_535) {
            throw new IllegalArgumentException("invalid peer address: host '" + host + "', port " + port);
        }
    }

    /** The address of an {@code http://} peer URL. */
    public PeerAddress(String host, int port) {
        this(host, port, false);
    }

    /** Of one member's addresses, the https ones if there are any, so that a failure never leads to plaintext. */
    public static List<PeerAddress> usable(List<PeerAddress> addresses) {
        List<PeerAddress> secure =
                addresses.stream().filter(PeerAddress::isSecure).toList();
        return secure.isEmpty() ? List.copyOf(addresses) : secure;
    }

    static String join(List<PeerAddress> addresses) {
        return addresses.stream().map(PeerAddress::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
