package io.stele.transport.peer;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the address that a member connects from. Peers check it against the member's certificate, and firewalls
 * against their rules, so it should be one that the member advertises or, behind NAT, one that it listens on. The
 * routing table knows nothing of that. Any thread.
 */
final class SourceAddresses {
    /** The host's network configuration. */
    interface Network {
        /** The routing table's source address for a destination. */
        InetAddress routedSource(InetAddress destination) throws IOException;

        /** Whether the host has the source address now, and a route from it to the destination. */
        boolean canSend(InetAddress source, InetAddress destination);

        /** Whether an address belongs to the subnet of another interface than the routed one. */
        boolean isOnOtherNetwork(InetAddress source, InetAddress routed) throws IOException;
    }

    private final List<PeerAddress> configured;
    private final List<InetAddress> listened;
    private final Network network;
    private final BackgroundTask resolver = new BackgroundTask("stele-resolve", SourceAddresses::onLookupFailure);
    private volatile List<PeerAddress> advertised = List.of();
    private volatile List<InetAddress> resolved = List.of();

    SourceAddresses(List<PeerAddress> advertised, List<PeerAddress> listened, Network network) {
        configured = advertised;
        this.listened = addresses(PeerTarget.literals(listened));
        this.network = network;
        onListed(List.of());
    }

    private static void onLookupFailure(Throwable failure) {
        System.getLogger(SourceAddresses.class.getName())
                .log(System.Logger.Level.WARNING, "cannot resolve the advertised peer URLs: " + failure);
    }

    /** Adds the member list's URLs, since a restarted member needs no flag for them. Does not block. */
    synchronized void onListed(List<PeerAddress> listed) {
        List<PeerAddress> urls =
                Stream.concat(listed.stream(), configured.stream()).distinct().toList();
        if (!urls.equals(advertised)) {
            advertised = urls;
            if (PeerTarget.literals(urls).size() < urls.size()) {
                resolver.start(this::resolve);
            }
        }
    }

    /** Looks up the advertised host names again; blocks. */
    void resolve() {
        resolved = addresses(PeerTarget.resolve(advertised));
    }

    /** Null leaves the choice to the routing table. Does not block. */
    InetAddress choose(InetAddress destination) {
        List<InetAddress> literals = addresses(PeerTarget.literals(advertised));
        List<InetAddress> own = usable(Stream.concat(literals.stream(), resolved.stream()), destination);
        List<InetAddress> candidates = own.isEmpty() ? usable(listened.stream(), destination) : own;
        try {
            InetAddress routed = candidates.isEmpty() ? null : network.routedSource(destination);
            if (routed == null || candidates.contains(routed)) {
                return null;
            }
            for (InetAddress candidate : candidates) {
                if (!network.isOnOtherNetwork(candidate, routed)) {
                    return candidate;
                }
            }
        } catch (IOException e) { // policy routing may have a route only for the member's own address
            return candidates.get(0);
        }
        // Peers may resolve the name to another address, and have no route to the one that it has on this host.
        return own.stream()
                .filter(ip -> literals.contains(ip) || listened.contains(ip))
                .findFirst()
                .orElse(null);
    }

    private List<InetAddress> usable(Stream<InetAddress> addresses, InetAddress destination) {
        return addresses
                .distinct()
                .filter(ip -> !ip.isAnyLocalAddress()
                        && ip.getAddress().length == destination.getAddress().length
                        && ip.isLoopbackAddress() == destination.isLoopbackAddress()
                        && ip.isLinkLocalAddress() == destination.isLinkLocalAddress()
                        && network.canSend(ip, destination))
                .toList();
    }

    private static List<InetAddress> addresses(List<PeerTarget> targets) {
        return targets.stream().map(target -> target.address().getAddress()).toList();
    }

    /** Asks the kernel. Connecting a UDP socket sends nothing. */
    static final class HostNetwork implements Network {
        private static final int DISCARD_PORT = 9;

        @Override
        public InetAddress routedSource(InetAddress destination) throws SocketException {
            return connect(null, destination);
        }

        @Override
        public boolean canSend(InetAddress source, InetAddress destination) {
            try { // with ip_nonlocal_bind, binding alone would prove nothing
                return source.equals(connect(source, destination))
                        && (source.isLoopbackAddress() || NetworkInterface.getByInetAddress(source) != null);
            } catch (SocketException e) {
                return false;
            }
        }

        private static InetAddress connect(InetAddress source, InetAddress destination) throws SocketException {
            try (DatagramSocket socket = new DatagramSocket(0, source)) {
                socket.connect(new InetSocketAddress(destination, DISCARD_PORT));
                return socket.getLocalAddress();
            }
        }

        @Override
        public boolean isOnOtherNetwork(InetAddress source, InetAddress routed) throws SocketException {
            NetworkInterface own = NetworkInterface.getByInetAddress(source);
            return own != null
                    && own.inetAddresses().noneMatch(routed::equals)
                    && own.getInterfaceAddresses().stream()
                            .anyMatch(each -> each.getAddress().equals(source)
                                    && each.getNetworkPrefixLength() < source.getAddress().length * Byte.SIZE);
        }
    }
}
