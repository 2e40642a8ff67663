package io.stele.server.host;

import io.netty.util.NetUtil;
import io.stele.server.config.ConfigException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the address of the first host, which has no member to connect to. */
public final class HostAddress {
    private static final Path ROUTES = Path.of("/proc/net/route");

    private HostAddress() {}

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
