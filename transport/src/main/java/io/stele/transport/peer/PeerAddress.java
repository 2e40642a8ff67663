package io.stele.transport.peer;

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

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
