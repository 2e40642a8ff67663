package io.stele.transport.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** One of the IP addresses that a peer URL resolves to. */
record PeerTarget(PeerAddress url, InetSocketAddress address) {
    /** All targets of the URLs, in order. A name that does not resolve has none. Blocks unless all are literals. */
    static List<PeerTarget> resolve(List<PeerAddress> urls) {
        return urls.stream().flatMap(PeerTarget::resolveOne).toList();
    }

    /** The targets that need no name server. */
    static List<PeerTarget> literals(List<PeerAddress> urls) {
        return resolve(urls.stream().filter(url -> isLiteral(url.host())).toList());
    }

    /** An address in the form of an Aeron channel endpoint. */
    static String endpoint(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    private static Stream<PeerTarget> resolveOne(PeerAddress url) {
        try {
            return Arrays.stream(InetAddress.getAllByName(url.host()))
                    .map(ip -> new PeerTarget(url, new InetSocketAddress(ip, url.port())));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }

    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }
}
