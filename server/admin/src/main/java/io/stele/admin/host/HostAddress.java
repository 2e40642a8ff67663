package io.stele.admin.host;

import io.netty.util.NetUtil;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds this host's address without asking a member. */
public final class HostAddress {
    private static final Path ROUTES = Path.of("/proc/net/route");

    private HostAddress() {}

    /**
     * The address that the host has got in place of a lost one: its only one in the same subnet. Null if it still has
     * the old one, or if a member answers there, of which this host may be a copy.
     */
    static InetAddress successorOf(ListenUrl peerUrl) throws IOException {
        InetAddress old = NetUtil.createInetAddressFromIpAddressString(peerUrl.host());
        if (old == null || old.isLoopbackAddress() || NetworkInterface.getByInetAddress(old) != null) {
            return null;
        }
        List<InetAddress> candidates = NetworkInterface.networkInterfaces()
                .flatMap(link -> link.getInterfaceAddresses().stream())
                .filter(own -> isInSubnet(old, own))
                .map(InterfaceAddress::getAddress)
                .toList();
        return candidates.size() == 1 && !PathCheck.isOpen(peerUrl) ? candidates.get(0) : null;
    }

    private static boolean isInSubnet(InetAddress address, InterfaceAddress own) {
        byte[] first = address.getAddress();
        byte[] second = own.getAddress().getAddress();
        return first.length == second.length
                && new BigInteger(1, first).xor(new BigInteger(1, second)).bitLength()
                        <= first.length * Byte.SIZE - own.getNetworkPrefixLength();
    }

    /** The only address of the host, or else of the interface with its default route. IPv4 is preferred. */
    public static InetAddress find() throws IOException {
        List<String> routes = Files.isReadable(ROUTES) ? Files.readAllLines(ROUTES) : List.of();
        List<InetAddress> all = new ArrayList<>();
        List<InetAddress> routed = new ArrayList<>();
        for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
            if (link.isUp()) {
                List<InetAddress> own = link.inetAddresses()
                        .filter(ip -> !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())
                        .toList();
                all.addAll(own);
                if (routes.stream().anyMatch(route -> route.startsWith(link.getName() + "\t00000000\t"))) {
                    routed.addAll(own);
                }
            }
        }
        List<InetAddress> candidates = routed.isEmpty() ? all : routed;
        List<InetAddress> ipv4 =
                candidates.stream().filter(Inet4Address.class::isInstance).toList();
        List<InetAddress> best = ipv4.isEmpty() ? candidates : ipv4;
        if (best.size() != 1) {
            throw new ConfigException(
                    "name the address at which the other hosts reach this one with --address; this host has "
                            + all.stream().map(NetUtil::toAddressString).toList());
        }
        return best.get(0);
    }
}
